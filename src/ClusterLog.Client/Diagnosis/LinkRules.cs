using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Diagnosis;

/// <summary>Finds links whose copies are falling behind their source.</summary>
internal static class LinkRules
{
    private const int NamedMax = 5;

    public static IEnumerable<Finding> Check(LinkDescription link, TimeSpan stalledAfter)
    {
        if (link.HasEnded)
        {
            yield break;
        }

        var name = link.Definition.Name;
        var lag = TimeSpan.FromMilliseconds(link.LagMs ?? 0);
        if (link.IsPaused)
        {
            yield return Describe(
                "link-paused", "is paused", "a failover would lose all newer records", "Resume it.", "resume");
        }
        else if (link.Error.Length > 0)
        {
            const string Advice = "Correct the source, or the link's address or login. It then resumes by itself.";
            yield return Describe("link-failing", "cannot read its source", link.Error, Advice, "describe");
        }
        else if (lag >= stalledAfter)
        {
            yield return Describe(
                "link-behind",
                "is behind",
                $"a failover would lose the last {HumanFormat.Duration(lag)}",
                "That is normal in a first copy. Otherwise check its partitions' errors, its limit and the network.",
                "describe");
        }

        var stopped = link.Mirrors.Where(static mirror => mirror.State == MirrorState.Stopped).ToList();
        if (stopped.Count > 0)
        {
            var topics = HumanFormat.List(stopped.ConvertAll(static mirror => mirror.Topic), NamedMax);
            yield return Describe(
                "link-stopped",
                $"has stopped copying {HumanFormat.Count(stopped.Count, "topic")}",
                $"{topics}. {stopped[0].Message}".TrimEnd(),
                "Remove the cause, and retry. If the source has deleted records, --accept-gap continues without them.",
                "resume");
        }

        var errors = link.Findings.Where(static finding => finding.Severity == FindingSeverity.Error).ToList();
        if (errors.Count > 0)
        {
            var evidence = $"{errors[0].Kind} {errors[0].Name}: {errors[0].Message}";
            var advice = $"See {(errors.Count == 1 ? "the error" : $"all {errors.Count} errors")} among its findings.";
            yield return Describe("link-incomplete", "does not copy everything", evidence, advice, "describe");
        }

        Finding Describe(string code, string state, string evidence, string advice, string verb) =>
            new(Severity.Warning, code, new(SubjectType.Link, name), $"Link {name} {state}", evidence)
            {
                Advice = advice,
                Command = $"clusterlog link {verb} {ShellWord.LastArgument(name)}",
            };
    }
}
