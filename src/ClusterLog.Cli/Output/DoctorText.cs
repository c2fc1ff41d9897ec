using System.Text;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client.Diagnosis;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Output;

/// <summary>The findings of `doctor`, for people.</summary>
internal static class DoctorText
{
    /// <summary>So that a hundred stalled queues do not push the other findings off the screen.</summary>
    private const int ShownPerCodeMax = 10;

    public static string Write(IReadOnlyList<Finding> findings, Palette palette)
    {
        if (findings.Count == 0)
        {
            return palette.Paint(Tone.Good, "No problems found.") + "\n";
        }

        var text = new StringBuilder();
        foreach (var same in findings.GroupBy(static finding => finding.Code))
        {
            foreach (var finding in same.Take(ShownPerCodeMax))
            {
                Append(text, finding, palette);
            }

            var more = same.Count() - ShownPerCodeMax;
            if (more > 0)
            {
                text.Append(HumanFormat.Count(more)).Append(" more like this; -o json lists all.\n\n");
            }
        }

        return text
            .Append(HumanFormat.Count(Count(Severity.Critical))).Append(" critical, ")
            .Append(HumanFormat.Count(Count(Severity.Warning), "warning")).Append(", ")
            .Append(HumanFormat.Count(Count(Severity.Notice), "notice")).Append('\n')
            .ToString();

        int Count(Severity severity) => findings.Count(finding => finding.Severity == severity);
    }

    private static void Append(StringBuilder text, Finding finding, Palette palette)
    {
        var tone = finding.Severity switch
        {
            Severity.Critical => Tone.Bad,
            Severity.Warning => Tone.Warning,
            _ => Tone.Dim,
        };
        text.Append(palette.Paint(tone, finding.Severity.ToString().ToUpperInvariant())).Append(' ')
            .Append(palette.Paint(Tone.Strong, finding.Summary)).Append(' ')
            .Append(palette.Paint(Tone.Dim, $"[{finding.Code}]")).Append('\n');
        text.Append("  Evidence: ").Append(PrintableText.Escape(finding.Evidence)).Append('\n');
        text.Append("  Remedy:   ").Append(PrintableText.Escape(finding.Advice)).Append('\n');
        if (finding.Command is { } command)
        {
            text.Append("  Command:  ").Append(PrintableText.Escape(command)).Append('\n');
        }

        text.Append('\n');
    }
}
