using System.Globalization;
using System.Runtime.CompilerServices;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>One of several keywords, each of which stands for a <see cref="bool"/> or a member of an enum.</summary>
internal sealed class ChoiceType<T>(params (string Text, T Value)[] choices) : SettingType<T>
    where T : struct, IConvertible
{
    /// <summary>Rewrites other spellings of a keyword.</summary>
    public Func<string, string> Normalize { get; init; } = static text => text;

    public override IReadOnlyList<string> Choices => Array.ConvertAll(choices, static choice => choice.Text);

    public override string? Parse(string name, string text, out T value)
    {
        var keyword = Normalize(text);
        (var found, value) = Array.Find(choices, choice => choice.Text == keyword);
        return found is null ? MustBeKeyword(name, text) : null;
    }

    public override string Format(T value) =>
        KeywordOf(value) ?? value.ToInt32(CultureInfo.InvariantCulture).ToString(CultureInfo.InvariantCulture);

    public override string? Refuse(string name, T value) =>
        KeywordOf(value) is null ? MustBeKeyword(name, Format(value)) : null;

    public override void Write(ref WireWriter writer, T value)
    {
        if (value is bool flag)
        {
            writer.Write(flag);
        }
        else
        {
            writer.Write(value.ToInt32(CultureInfo.InvariantCulture));
        }
    }

    public override T Read(ref WireReader reader) => Type.GetTypeCode(typeof(T)) switch
    {
        TypeCode.Boolean => Unsafe.BitCast<bool, T>(reader.ReadBoolean()),
        TypeCode.Byte => Unsafe.BitCast<byte, T>(reader.ReadByte()),
        _ => Unsafe.BitCast<int, T>(reader.ReadInt32()),
    };

    private string? KeywordOf(T value) =>
        Array.Find(choices, choice => EqualityComparer<T>.Default.Equals(choice.Value, value)).Text;

    private string MustBeKeyword(string name, string found)
    {
        var keywords = Array.ConvertAll(choices, static choice => $"'{choice.Text}'");
        return SettingText.MustBe(name, $"{string.Join(", ", keywords[..^1])} or {keywords[^1]}", found);
    }
}
