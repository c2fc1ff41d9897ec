namespace ClusterLog.Chaos.Judging;

/// <summary>Checks the ledger of the transfer workload, for each pipeline.</summary>
internal static class TransferCheck
{
    public static IEnumerable<CheckResult> Run(RunHistory history) => history.Audits.GroupBy(static audit => audit.Pipeline).Select(static audits =>
    {
        var (findings, inputs) = (new Findings(), audits.First().Inputs);
        foreach (var audit in audits)
        {
            if (audit.Total != 0)
            {
                findings.Add($"the {audit.Reader} reader's balances add up to {audit.Total}");
            }

            Array.ForEach(audit.Wrong, wrong => findings.Add($"the {audit.Reader} reader saw {wrong}"));
        }

        return findings.Conclude(
            $"Transfers ({audits.Key})", "The total is constant, and each input takes effect once.", $"{inputs:N0} inputs, {audits.Count()} readers", inputs);
    });
}
