using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>The type of an optional record that brokers store with the settings. Users cannot set it.</summary>
internal sealed class RecordType<T>(RecordType<T>.Reader read, RecordType<T>.Writer write, Func<T, string> format)
    : SettingType<T?>
    where T : class
{
    public delegate T Reader(ref WireReader reader);

    public delegate void Writer(ref WireWriter writer, T value);

    public override string? Parse(string name, string text, out T? value)
    {
        value = null;
        return $"{name} cannot be set";
    }

    public override string Format(T? value) => value is null ? "" : format(value);

    public override string? Refuse(string name, T? value) => null;

    public override void Write(ref WireWriter writer, T? value)
    {
        if (value is null)
        {
            writer.WriteNil();
            return;
        }

        write(ref writer, value);
    }

    public override T? Read(ref WireReader reader) => reader.TryReadNil() ? null : read(ref reader);
}
