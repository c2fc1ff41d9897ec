using ClusterLog.Broker.State.Schemas;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Text;
using ClusterLog.Schemas;
using static ClusterLog.Protocol.Schemas.SchemaCompatibility;

namespace ClusterLog.Features.Registry;

/// <summary>Applies a compatibility level to a new schema. CPU-bound.</summary>
internal sealed class CompatibilityCheck(
    SchemaCandidate candidate, SchemaCompatibility level, ParsedSchemaCache cache, CancellationToken cancellationToken)
{
    /// <summary>Checks against the versions that the level names, newest first.</summary>
    public List<string> FindProblems(StoredSubject subject)
    {
        var live = subject.Versions.Reverse().Where(static version => !version.IsDeleted);
        return FindProblems(level is BackwardTransitive or ForwardTransitive or FullTransitive ? live : live.Take(1));
    }

    /// <exception cref="SchemaException">The new schema is invalid.</exception>
    public List<string> FindProblems(IEnumerable<StoredVersion> versions)
    {
        var parsed = candidate.Parsed;
        var problems = level == None ? [] : versions.SelectMany(version => Compare(parsed, version));
        return [.. problems.Take(SchemaLimits.ProblemsMax).Select(static problem => PrintableText.ForError(problem))];
    }

    private IEnumerable<string> Compare(ParsedSchema parsed, StoredVersion version)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (version.Schema.Format != candidate.Format)
        {
            return [$"Version {version.Number} has format {version.Schema.Format}, not {candidate.Format}."];
        }

        // Old versions are rarely needed again, so they do not displace the schemas of current records.
        var earlier = cache.TryGet(version.Schema, out var cached) ? cached : ParsedSchemaCache.Parse(version.Schema);
        var backward = level is Forward or ForwardTransitive ? [] : parsed.FindReadProblems(earlier);
        var forward = level is Backward or BackwardTransitive ? [] : earlier.FindReadProblems(parsed);
        return
        [
            .. backward.Select(problem => $"The new schema cannot read data of version {version.Number}: {problem}"),
            .. forward.Select(problem => $"Version {version.Number} cannot read data of the new schema: {problem}"),
        ];
    }
}
