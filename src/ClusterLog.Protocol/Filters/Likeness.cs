using System.Text;
using ClusterLog.Protocol.Patterns;

namespace ClusterLog.Protocol.Filters;

/// <summary><c>name LIKE 'pattern'</c>, where <c>%</c> stands for any number of characters and <c>_</c> for one.</summary>
internal sealed class Likeness(string name, WildcardPart<Rune>[] pattern) : HeaderCondition(name)
{
    /// <summary>Backtracking allocates nothing, but could take billions of steps for a large header.</summary>
    private const int BacktrackingStepsMax = 1 << 16;

    /// <summary>The parts that backtracking may compare again at each character.</summary>
    private readonly int _retriedParts = pattern.SkipWhile(static part => part.Kind != WildcardKind.Many).Count();

    /// <summary>Reads a pattern; null where it ends with the character that is to take a meaning from the next.</summary>
    /// <param name="text">The pattern.</param>
    /// <param name="escape">The character after which the next one stands for itself; null for none.</param>
    public static WildcardPart<Rune>[]? ReadPattern(string text, Rune? escape)
    {
        var parts = new List<WildcardPart<Rune>>(text.Length);
        var isEscaped = false;
        foreach (var character in text.EnumerateRunes())
        {
            if (!isEscaped && character == escape)
            {
                isEscaped = true;
                continue;
            }

            parts.Add(character.Value switch
            {
                '%' when !isEscaped => new(WildcardKind.Many, default),
                '_' when !isEscaped => new(WildcardKind.One, default),
                _ => new(WildcardKind.Literal, character),
            });
            isEscaped = false;
        }

        return isEscaped ? null : [.. parts];
    }

    protected override bool? Evaluate(ReadOnlySpan<byte> value) =>
        (_retriedParts - 1L) * value.Length <= BacktrackingStepsMax
            ? Wildcards.IsMatch(pattern, new Utf8Text(value))
            : WildcardAutomaton.IsMatch(pattern, value);

#if NET9_0_OR_GREATER
    private readonly ref struct Utf8Text(ReadOnlySpan<byte> utf8) : IWildcardText<Rune>
    {
        private ReadOnlySpan<byte> Bytes { get; } = utf8;
#else
    // .NET 8 takes no ref struct as a type argument. Brokers never run on it, so the copy is off their hot path.
    private readonly struct Utf8Text(ReadOnlySpan<byte> utf8) : IWildcardText<Rune>
    {
        private readonly byte[] _copy = utf8.ToArray();

        private ReadOnlySpan<byte> Bytes => _copy;
#endif

        public int End => Bytes.Length;

        public int Next(int at)
        {
            Rune.DecodeFromUtf8(Bytes[at..], out _, out var bytes);
            return at + bytes;
        }

        public int Skip(int at, Rune literal)
        {
            Rune.DecodeFromUtf8(Bytes[at..], out var found, out var bytes);
            return found == literal ? at + bytes : -1;
        }
    }
}
