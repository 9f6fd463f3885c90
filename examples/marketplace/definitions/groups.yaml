group: fees
category: wallet
types: [FeeDue]
