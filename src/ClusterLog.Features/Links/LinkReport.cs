using System.Text;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Features.Links;

/// <summary>
/// Makes what the engine reports fit one response, and escapes its text, part of which comes from the source. Topics
/// and positions are never left out.
/// </summary>
internal static class LinkReport
{
    /// <summary>For the findings, and again for the messages of all topics and partitions.</summary>
    private const int TextBytesMax = 2 << 20;

    private const string Omitted = "(omitted)";

    public static LinkDescription Fit(LinkDescription link)
    {
        var bytesLeft = TextBytesMax;
        var mirrors = link.Mirrors.Select(mirror => mirror with { Message = Take(mirror.Message) }).ToList();
        return link with
        {
            Mirrors = mirrors.ConvertAll(mirror => mirror with
            {
                Partitions = [.. mirror.Partitions.Select(one => one with { Error = Take(one.Error) })],
            }),
            Findings = Fit(link.Findings),
            Error = PrintableText.ForError(link.Error),
        };

        string Take(string text)
        {
            if (text.Length == 0 || bytesLeft <= 0)
            {
                return text.Length == 0 ? "" : Omitted;
            }

            text = PrintableText.ForError(text);
            bytesLeft -= Encoding.UTF8.GetByteCount(text);
            return text;
        }
    }

    /// <summary>The most severe first. A last finding counts those that do not fit.</summary>
    public static IReadOnlyList<LinkFinding> Fit(IReadOnlyList<LinkFinding> findings)
    {
        var (listed, bytesLeft) = (new List<LinkFinding>(), TextBytesMax);
        foreach (var finding in findings.OrderByDescending(static one => one.Severity))
        {
            if (bytesLeft <= 0 || listed.Count == LinkLimits.FindingsMax)
            {
                var message = $"{findings.Count - listed.Count} more findings are not listed.";
                listed.Add(new(finding.Severity, "source", "", message));
                break;
            }

            var (name, text) = (PrintableText.Shorten(finding.Name), PrintableText.ForError(finding.Message));
            listed.Add(finding with { Name = name, Message = text });
            bytesLeft -= Encoding.UTF8.GetByteCount(name) + Encoding.UTF8.GetByteCount(text);
        }

        return listed;
    }
}
