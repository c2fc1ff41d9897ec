namespace ClusterLog.Cli.Delivery;

/// <summary>One reason why a message does not arrive.</summary>
/// <param name="Kind">The reason, for scripts.</param>
/// <param name="Summary">The reason, in a sentence.</param>
/// <param name="Evidence">What the cluster reported.</param>
/// <param name="Advice">What to do. It introduces the commands.</param>
/// <param name="Commands">Lines for a POSIX shell, with stored names.</param>
internal sealed record Reason(
    ReasonKind Kind, string Summary, IReadOnlyList<string> Evidence, string Advice, params string[] Commands);

/// <summary>The answer of `clusterlog why`, while it is put together.</summary>
internal sealed class Explanation
{
    private readonly List<Reason> _reasons = [];

    public IReadOnlyList<Reason> Reasons => [.. _reasons.OrderBy(static reason => reason.Kind)];

    /// <summary>What could not be seen, and so may hide another reason.</summary>
    public List<string> Unchecked { get; } = [];

    public void Add(Reason reason) => _reasons.Add(reason);
}
