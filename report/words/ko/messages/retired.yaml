# Messages that a release wrote and the code no longer has. Stored reports still name them.
