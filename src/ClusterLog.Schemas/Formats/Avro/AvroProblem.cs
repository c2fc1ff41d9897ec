using System.Text;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Schemas.Formats.Avro;

/// <summary>
/// Why a value is invalid. The path is added while the recursion unwinds, so valid values allocate nothing for it.
/// </summary>
internal sealed class AvroProblem(string reason)
{
    private const int QuotedLengthMax = 120;
    private readonly Stack<string> _path = [];

    public static AvroProblem TooDeep() => new($"the nesting is deeper than {SchemaLimits.PayloadDepthMax} levels");

    /// <summary>Quotes a user's text for a message: shortened, and without control characters.</summary>
    public static string Quote(string text) => $"'{Printable(text, QuotedLengthMax)}'";

    public static string Printable(string text, int lengthMax)
    {
        var shown = new StringBuilder();
        foreach (var rune in text.EnumerateRunes())
        {
            if (shown.Length >= lengthMax)
            {
                return shown.Append("...").ToString();
            }

            shown.Append(Rune.IsControl(rune) ? new Rune('?') : rune);
        }

        return shown.ToString();
    }

    public AvroProblem InField(string name) => In($".{name}");

    public AvroProblem InItem(long index) => In($"[{index}]");

    public AvroProblem InEntry(string key) => In($"[{Quote(key)}]");

    public AvroProblem In(string step)
    {
        _path.Push(step);
        return this;
    }

    public override string ToString() =>
        _path.Count == 0
            ? $"At the top level: {reason}."
            : $"Field {Printable(string.Concat(_path).TrimStart('.'), AvroName.LengthMax)}: {reason}.";
}
