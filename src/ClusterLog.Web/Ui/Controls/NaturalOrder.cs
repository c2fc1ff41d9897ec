namespace ClusterLog.Web.Ui.Controls;

/// <summary>
/// Orders the values of a table column. Text ignores case, and runs of digits compare as numbers: "orders/2" comes
/// before "orders/10". The runtime's numeric ordering needs ICU, which the server does not load.
/// </summary>
internal sealed class NaturalOrder : IComparer<IComparable?>
{
    public static NaturalOrder Instance { get; } = new();

    public int Compare(IComparable? x, IComparable? y) => x is string first && y is string second
        ? CompareText(first, second) is var order and not 0 ? order : string.CompareOrdinal(first, second)
        : Comparer<IComparable?>.Default.Compare(x, y);

    private static int CompareText(ReadOnlySpan<char> first, ReadOnlySpan<char> second)
    {
        var order = 0;
        while (order == 0 && !first.IsEmpty && !second.IsEmpty)
        {
            if (char.IsAsciiDigit(first[0]) && char.IsAsciiDigit(second[0]))
            {
                var left = TakeNumber(ref first);
                var right = TakeNumber(ref second);
                order = left.Length == right.Length ? left.SequenceCompareTo(right) : left.Length - right.Length;
            }
            else
            {
                order = char.ToLowerInvariant(first[0]) - char.ToLowerInvariant(second[0]);
                first = first[1..];
                second = second[1..];
            }
        }

        return order == 0 ? first.Length - second.Length : order;
    }

    /// <summary>Removes the leading digits from the text, and returns them without leading zeros.</summary>
    private static ReadOnlySpan<char> TakeNumber(scoped ref ReadOnlySpan<char> text)
    {
        var length = text.IndexOfAnyExceptInRange('0', '9') is >= 0 and var end ? end : text.Length;
        var digits = text[..length];
        text = text[length..];
        return digits.TrimStart('0');
    }
}
