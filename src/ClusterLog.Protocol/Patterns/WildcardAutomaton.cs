using System.Text;

namespace ClusterLog.Protocol.Patterns;

/// <summary>
/// Matches as <see cref="Wildcards"/> does, by the shift-and algorithm: one step per character and 64 parts of the
/// pattern, without backtracking. Bit N of the state is set if the text so far matches the first N single parts.
/// </summary>
internal static class WildcardAutomaton
{
    public static bool IsMatch(ReadOnlySpan<WildcardPart<Rune>> pattern, ReadOnlySpan<byte> utf8)
    {
        var words = (pattern.Length / 64) + 1;
        var stays = new ulong[words];
        var takesAny = new ulong[words];
        var takes = new Dictionary<Rune, ulong[]>();
        var last = 0;
        foreach (var part in pattern)
        {
            var mask = part.Kind == WildcardKind.Many ? stays : takesAny;
            if (part.Kind == WildcardKind.Literal && !takes.TryGetValue(part.Literal, out mask))
            {
                takes[part.Literal] = mask = new ulong[words];
            }

            mask[last / 64] |= 1UL << (last % 64);
            last += part.Kind == WildcardKind.Many ? 0 : 1;
        }

        var state = new ulong[words];
        state[0] = 1;
        while (!utf8.IsEmpty)
        {
            Rune.DecodeFromUtf8(utf8, out var character, out var bytes);
            utf8 = utf8[bytes..];
            var takesThis = takes.GetValueOrDefault(character, takesAny);
            var carry = 0UL;
            for (var i = 0; i < state.Length; i++)
            {
                var advancing = state[i] & (takesThis[i] | takesAny[i]);
                state[i] = (state[i] & stays[i]) | (advancing << 1) | carry;
                carry = advancing >> 63;
            }
        }

        return (state[last / 64] & (1UL << (last % 64))) != 0;
    }
}
