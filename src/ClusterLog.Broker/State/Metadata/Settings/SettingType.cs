using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>The values that a setting allows, with their text and stored forms.</summary>
internal abstract class SettingType<T>
{
    /// <summary>Empty unless it takes only keywords.</summary>
    public virtual IReadOnlyList<string> Choices => [];

    /// <summary>The unit and range of a number; otherwise empty.</summary>
    public virtual string DescribeAllowed() => "";

    /// <summary>Parses what a user typed. The value can still fail <see cref="Refuse"/>.</summary>
    /// <returns>What is wrong with the text, or null.</returns>
    public abstract string? Parse(string name, string text, out T value);

    /// <summary>The canonical text of a value, which <see cref="Parse"/> accepts if the value is allowed.</summary>
    public abstract string Format(T value);

    /// <summary>
    /// Why a value is not allowed, or null. Replicas run this as they apply commands, so changing the result for a
    /// value that can be in a log needs a feature level.
    /// </summary>
    public abstract string? Refuse(string name, T value);

    public abstract void Write(ref WireWriter writer, T value);

    public abstract T Read(ref WireReader reader);
}
