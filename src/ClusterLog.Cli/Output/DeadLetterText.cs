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
        var kept = $"Kept {HumanFormat.Count(result.Gone, "dead letter")}";
        var gone = result.Gone == 0 ? string.Empty
            : areCopies
                ? $"{kept} whose topic or filter the subscription no longer matches.\n"
            : $"{kept} whose original is no longer in the topic. Use --copies to produce copies.\n";
        return $"Redrove {HumanFormat.Count(result.Redriven, "record")} to {subscription}.\n{gone}";
    }
}
