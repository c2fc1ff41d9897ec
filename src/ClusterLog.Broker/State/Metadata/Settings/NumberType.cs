using System.Globalization;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>A count, size or duration within a range, and optionally a keyword for one value outside it.</summary>
internal sealed class NumberType : SettingType<long>
{
    private readonly Unit _unit;
    private readonly long _min;
    private readonly long _max;
    private readonly (string Text, long Value)? _keyword;

    private NumberType(Unit unit, long min, long max, (string Text, long Value)? keyword = null) =>
        (_unit, _min, _max, _keyword) = (unit, min, max, keyword);

    private enum Unit
    {
        Count32,
        Count64,
        Bytes,
        Milliseconds,
    }

    /// <summary>A count that fits an <see cref="int"/>.</summary>
    public static NumberType Count(int max = int.MaxValue) => new(Unit.Count32, 0, max);

    public static NumberType LongCount(long min) => new(Unit.Count64, min, long.MaxValue);

    /// <summary>Bytes.</summary>
    public static NumberType Size(long max = long.MaxValue, long min = 1) => new(Unit.Bytes, min, max);

    /// <summary>Milliseconds.</summary>
    public static NumberType Duration(long min = 0, long max = long.MaxValue) => new(Unit.Milliseconds, min, max);

    /// <summary>Also allows a keyword, which is stored as a value below the range.</summary>
    public NumberType Or(string keyword, long value) => new(_unit, _min, _max, (keyword, value));

    public NumberType OrUnlimited() => Or("-1", TopicConfig.Unlimited);

    public NumberType OrNone() => Or(SettingText.None, 0);

    public override string? Parse(string name, string text, out long value)
    {
        if (_keyword is { } keyword && text == keyword.Text)
        {
            value = keyword.Value;
            return null;
        }

        // The minimum is checked here too, so that "0" is not taken for a keyword's value.
        var note = _unit == Unit.Milliseconds ? DurationParser.NoteFor(text) : "";
        return TryParseNumber(text, out value) && value >= _min
            ? null
            : SettingText.MustBe(name, DescribeAllowed() + note, text);
    }

    public override string Format(long value) =>
        _keyword is { } keyword && value == keyword.Value ? keyword.Text : FormatNumber(value);

    public override string? Refuse(string name, long value) =>
        value == _keyword?.Value || (value >= _min && value <= _max)
            ? null
            : SettingText.MustBe(name, DescribeAllowed(), FormatNumber(value));

    public override void Write(ref WireWriter writer, long value) => writer.Write(value);

    public override long Read(ref WireReader reader) =>
        _unit == Unit.Count32 ? reader.ReadInt32() : reader.ReadInt64();

    private bool TryParseNumber(string text, out long value) => _unit switch
    {
        Unit.Bytes => SizeParser.TryParse(text, out value),
        Unit.Milliseconds => SettingText.TryParseTime(text, out value),
        _ => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out value)
            && (_unit == Unit.Count64 || value <= int.MaxValue),
    };

    private string FormatNumber(long value) => _unit switch
    {
        Unit.Bytes => SettingText.FormatBytes(value),
        Unit.Milliseconds => SettingText.FormatTime(value),
        _ => value.ToString(CultureInfo.InvariantCulture),
    };

    public override string DescribeAllowed()
    {
        var keyword = _keyword is var (text, _) ? $"{text} or " : "";
        var range = _max != long.MaxValue ? $" from {FormatNumber(_min)} to {FormatNumber(_max)}"
            : _min > 0 ? $" of at least {FormatNumber(_min)}"
            : "";
        return keyword + _unit switch
        {
            Unit.Bytes => $"a size in bytes{range}, such as 1000 or 64MiB",
            Unit.Milliseconds => $"a duration{range}, such as 30s or 2h",
            _ => $"a whole number{range}",
        };
    }
}
