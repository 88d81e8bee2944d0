# The supplier register.
section.suppliers: Suppliers
suppliers.accounts: Bank accounts
suppliers.by_identifier: A partner with its identifier
suppliers.defaults: Defaults
suppliers.empty: No supplier register is loaded
suppliers.empty_means: The register is an optional copy of your ERP's vendor list, which an administrator loads. Without it, invoices are accepted from any supplier, and each supplier's first bank account is trusted.
suppliers.find_invoices: Find a supplier's invoices
suppliers.file: CSV or Excel file
suppliers.file_hint: "Columns: vendor_number, name, identifiers, partners, accounts, currency, payment_days and country_code. Separate several values with semicolons."
suppliers.identifiers: Identifiers
suppliers.lead: The suppliers in your ERP, with the partners that may send their invoices and the accounts that may be paid.
suppliers.load: Load suppliers
suppliers.loaded: "Suppliers added: {0}, changed: {1}, removed: {2}. Suppliers with changed bank accounts: {3}."
suppliers.factor: "Assigned to {0}."
suppliers.valid_from: "Valid from {0}."
suppliers.valid_until: "Valid until {0}."
suppliers.net: Net
suppliers.no_match: No supplier matches.
suppliers.partners: Permitted partners
suppliers.replace: Remove the suppliers that are not in the file
suppliers.search: Name, number or account
suppliers.submit: Load the file
suppliers.supplier: Supplier
suppliers.unused: "These columns were not read: {0}."
