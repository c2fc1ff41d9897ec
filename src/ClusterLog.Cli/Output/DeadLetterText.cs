using System.Text;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Output;

/// <summary>Dead letters for people.</summary>
internal static class DeadLetterText
{
    /// <summary>How many are left of each subscription, one a line.</summary>
    public static string List(IReadOnlyList<DeadLetterSummary> summaries, Palette palette)
    {
        if (summaries.Count == 0)
        {
            return "No subscriptions.\n";
        }

        var table = new TextTable("SUBSCRIPTION", "TOPIC", ">DEAD LETTERS");
        foreach (var summary in summaries)
        {
            var topics = string.Join(',', (summary.OtherTopics ?? []).Prepend(summary.Topic));
            table.Add(summary.Subscription, topics, TopicText.Number(summary.Count));
        }

        var text = new StringBuilder();
        table.AppendTo(text, palette);
        return text.ToString();
    }

    /// <summary>What has come of a redrive.</summary>
    public static string Redriven(string subscription, RedriveResult result, bool areCopies)
    {
        var others = HumanFormat.Count(result.Gone, "other");
        var gone = result.Gone == 0 ? string.Empty
            : areCopies
                ? $"The subscription no longer has the topic of {others}, or filters them out: their letters stay.\n"
            : $"The topic no longer holds {others}: their letters stay, and --copies produces them anew.\n";
        return $"{HumanFormat.Count(result.Redriven, "record")} of {subscription} will be worked on again.\n{gone}";
    }
}
