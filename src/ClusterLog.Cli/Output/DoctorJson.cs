using ClusterLog.Client.Diagnosis;

namespace ClusterLog.Cli.Output;

/// <summary>The result of `doctor`.</summary>
/// <param name="IsHealthy">Whether it found nothing worse than notices.</param>
internal sealed record DoctorJson(bool IsHealthy, IReadOnlyList<DoctorFindingJson> Findings)
{
    public static DoctorJson From(IReadOnlyList<Finding> findings) => new(
        findings.All(static finding => finding.Severity == Severity.Notice),
        [.. findings.Select(DoctorFindingJson.From)]);
}

/// <summary>One finding; see <see cref="Finding"/>.</summary>
/// <param name="Name">The subject's stored name or id; null for the cluster.</param>
internal sealed record DoctorFindingJson(
    string Severity,
    string Code,
    string Subject,
    string? Name,
    string Summary,
    string Evidence,
    string Advice,
    string? Command)
{
    public static DoctorFindingJson From(Finding finding) => new(
        finding.Severity.ToString().ToLowerInvariant(),
        finding.Code,
        finding.Subject.Type.ToString().ToLowerInvariant(),
        finding.Subject.Name.Length > 0 ? finding.Subject.Name : null,
        finding.Summary,
        finding.Evidence,
        finding.Advice,
        finding.Command);
}
