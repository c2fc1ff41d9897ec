using System.Text;
using ClusterLog.Cli.Terminal;

namespace ClusterLog.Cli.Output;

/// <summary>The answer of `why`, for people.</summary>
internal static class WhyText
{
    /// <summary>
    /// Shows given names in sentences only. Commands keep stored names, which a shell neither splits nor expands, so
    /// the text must be written verbatim.
    /// </summary>
    public static string Write(WhyJson answer, Palette palette)
    {
        var text = new StringBuilder();
        var record = answer.Position is null ? "" : $", record {answer.Position}";
        AppendSentence("", Tone.Strong, $"{answer.Type} {answer.Name}{record}".TrimStart());
        foreach (var reason in answer.Reasons)
        {
            text.Append('\n');
            AppendSentence("", Tone.Warning, $"{reason.Kind}: {reason.Summary}");
            foreach (var line in reason.Evidence)
            {
                AppendSentence("  - ", Tone.Plain, line);
            }

            AppendSentence("  ", Tone.Plain, reason.Advice);
            foreach (var command in reason.Commands)
            {
                text.Append("    ").Append(palette.Paint(Tone.Strong, command)).Append('\n');
            }
        }

        if (answer.Reasons.Count == 0)
        {
            text.Append("\nNo reason was found.\n");
        }

        if (answer.Reasons.Count == 0 && answer.Position is null)
        {
            text.Append("No record is known to wait. To follow one that was stored, give its POSITION. For a message\n")
                .Append("that was published through a route, give --exchange or --sns-topic.\n");
        }

        if (answer.Unchecked.Count > 0)
        {
            text.Append("\nNot checked:\n");
        }

        foreach (var line in answer.Unchecked)
        {
            AppendSentence("  - ", Tone.Plain, line);
        }

        return text.ToString();

        void AppendSentence(string indent, Tone tone, string sentence) =>
            text.Append(indent).Append(palette.Paint(tone, palette.Names.Translator.Show(sentence))).Append('\n');
    }
}
