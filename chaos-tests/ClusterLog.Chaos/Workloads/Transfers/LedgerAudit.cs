namespace ClusterLog.Chaos.Workloads.Transfers;

/// <summary>What one reader found of one pipeline's bookings.</summary>
/// <param name="Total">The sum of all balances, which start at zero.</param>
/// <param name="Wrong">Bookings that are missing, repeated or without an input.</param>
internal sealed record LedgerAudit(string Pipeline, string Reader, int Inputs, long Total, string[] Wrong);
