using System.Globalization;
using System.Text;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Output;

/// <summary>Redrive jobs for people.</summary>
internal static class RedriveJobText
{
    public static string Started(RedriveJob job) =>
        $"Started redrive job {job.Id} for up to {HumanFormat.Count(job.Total, "dead letter")}. "
        + "Follow it with 'clusterlog dlq jobs'.\n";

    /// <summary>A table, followed by the reasons of failed jobs and of skipped letters.</summary>
    public static string List(IReadOnlyList<RedriveJob> jobs, Palette palette)
    {
        if (jobs.Count == 0)
        {
            return "No redrive jobs.\n";
        }

        var table = new TextTable("SUBSCRIPTION", ">JOB", "STATE", ">REDRIVEN", ">GONE", ">TOTAL", "STARTED", "USER");
        foreach (var job in jobs.Select(RedriveJobJson.From))
        {
            table.Add(
                job.Name,
                $"{job.Id}",
                job.State,
                TopicText.Number(job.Redriven),
                TopicText.Number(job.Gone),
                TopicText.Number(job.Total),
                job.StartedAt.ToString("u", CultureInfo.InvariantCulture),
                PrintableText.Escape(job.User));
        }

        var text = new StringBuilder();
        table.AppendTo(text, palette);
        foreach (var job in jobs.Where(static job => job.Failure is not null))
        {
            text.Append(PrintableText.Escape($"Job {job.Id} of {job.Subscription} failed: {job.Failure}")).Append('\n');
        }

        foreach (var job in jobs.Where(static job => job.Held > 0))
        {
            var line = $"Job {job.Id} of {job.Subscription}: {HeldLetters.Describe(job.Held)}";
            text.Append(PrintableText.Escape(line)).Append('\n');
        }

        return text.ToString();
    }
}
