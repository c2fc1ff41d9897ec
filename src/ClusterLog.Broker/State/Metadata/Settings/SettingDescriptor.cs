using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// One setting of a topic or subscription, whatever the type of its value. Declare settings with
/// <see cref="Setting{TOwner, T}"/>.
/// </summary>
/// <typeparam name="TOwner">The record that holds the settings.</typeparam>
internal abstract class SettingDescriptor<TOwner>(string name)
{
    public string Name => name;

    /// <summary>The feature level that is needed to store a value other than the default, or to change it.</summary>
    public int Level { get; init; } = FeatureLevel.First;

    /// <summary>Null if Kafka has no such setting. Kafka clients then use our name and syntax.</summary>
    public KafkaSetting? Kafka { get; init; }

    /// <summary>Whether only the broker sets it. It is stored with the settings, but is no part of a change.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>Whether descriptions include the setting.</summary>
    public Func<TOwner, bool> IsListed { get; init; } = static _ => true;

    /// <summary>Whether the value is free text, whose case is kept.</summary>
    public abstract bool IsText { get; }

    /// <summary>False if it holds the values of several settings, which users name instead.</summary>
    public virtual bool HasOwnName => true;

    /// <summary>Whether forms show it first.</summary>
    public bool IsCommon { get; init; }

    public virtual SettingHelp Describe(string description, TOwner defaults) =>
        new(Name, description, Format(defaults), [], "", IsCommon);

    public abstract bool Differs(TOwner one, TOwner other);

    public abstract TOwner Copy(TOwner from, TOwner to);

    /// <summary>Sets the value from text. An error uses the name that the user gave, which may be Kafka's.</summary>
    /// <returns>What is wrong with the text, or null.</returns>
    public abstract string? Parse(string givenName, string text, ref TOwner owner);

    public abstract string Format(TOwner owner);

    /// <summary>The value as Kafka clients see it.</summary>
    public abstract string FormatForKafka(TOwner owner, LimitOptions limits);

    /// <summary>Why the value is not allowed, or null.</summary>
    public abstract string? Refuse(TOwner owner);

    /// <summary>Why the value cannot change in this way, or null.</summary>
    public abstract string? RefuseChange(TOwner before, TOwner after);

    /// <summary>Why a broker with these options cannot honor the value, or null.</summary>
    public abstract string? RefuseOnBroker(TOwner owner, CoreOptions options);

    /// <summary>The feature level that the value needs, and the setting or value to name in an error.</summary>
    public abstract (int Level, string What) Needed(TOwner owner);

    public abstract void Write(ref WireWriter writer, TOwner owner);

    public abstract TOwner Read(ref WireReader reader, TOwner owner);
}
