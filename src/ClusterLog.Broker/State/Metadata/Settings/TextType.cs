using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Free text, such as a name or a filter. <c>none</c> stands for the empty text.</summary>
/// <param name="refuse">Why a text that is not empty is not allowed, or null.</param>
internal sealed class TextType(Func<string, string?> refuse) : SettingType<string>
{
    /// <summary>Rewrites input into the form that is stored.</summary>
    public Func<string, string> Normalize { get; init; } = static text => text;

    /// <summary>Why new input is rejected although a stored setting may have that value, or null.</summary>
    public Func<string, string?> RefuseInput { get; init; } = static _ => null;

    public override string? Parse(string name, string text, out string value)
    {
        value = text == SettingText.None ? "" : Normalize(text);
        return RefuseInput(text);
    }

    public override string Format(string value) => value.Length == 0 ? SettingText.None : value;

    public override string? Refuse(string name, string value) => value.Length == 0 ? null : refuse(value);

    public override void Write(ref WireWriter writer, string value) => writer.Write(value);

    public override string Read(ref WireReader reader) => reader.ReadString();
}
