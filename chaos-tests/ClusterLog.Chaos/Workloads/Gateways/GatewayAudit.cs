namespace ClusterLog.Chaos.Workloads.Gateways;

/// <summary>What one gateway confirmed and delivered.</summary>
/// <param name="Lost">Confirmed, and never accepted by a consumer.</param>
/// <param name="Invented">Delivered, and never sent.</param>
internal sealed record GatewayAudit(string Protocol, int Confirmed, int Duplicates, string[] Lost, string[] Invented)
{
    /// <summary>Violations of the order, for a protocol that promises one.</summary>
    public string[] Disordered { get; init; } = [];
}
