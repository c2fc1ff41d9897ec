using System.Globalization;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Declares a setting. Its default is the initial value of its property.</summary>
/// <param name="name">The name that users give it.</param>
/// <param name="type">The allowed values, and their text and stored forms.</param>
/// <param name="get">Reads its property.</param>
/// <param name="set">Copies the owner with another value.</param>
internal sealed class Setting<TOwner, T>(
    string name, SettingType<T> type, Func<TOwner, T> get, Func<TOwner, T, TOwner> set)
    : SettingDescriptor<TOwner>(name)
{
    /// <summary>The feature level of a value that is newer than the setting itself.</summary>
    public Func<T, int> LevelOfValue { get; init; } = static _ => FeatureLevel.First;

    /// <summary>Why the first value cannot become the second, or null. Part of the replicated state machine.</summary>
    public Func<T, T, string?> ChangeRule { get; init; } = static (_, _) => null;

    /// <summary>Why a broker cannot honor a value, or null. Checked by the broker that takes the request.</summary>
    public Func<T, CoreOptions, string?> BrokerRule { get; init; } = static (_, _) => null;

    public override bool IsText => type is TextType;

    public TOwner Set(TOwner owner, T value) => AreEqual(get(owner), value) ? owner : set(owner, value);

    public override SettingHelp Describe(string description, TOwner defaults) =>
        base.Describe(description, defaults) with { Choices = type.Choices, Allowed = type.DescribeAllowed() };

    public override bool Differs(TOwner one, TOwner other) => !AreEqual(get(one), get(other));

    public override TOwner Copy(TOwner from, TOwner to) => Set(to, get(from));

    public override string? Parse(string givenName, string text, ref TOwner owner)
    {
        var problem = type.Parse(givenName, text, out var value);
        owner = problem is null ? Set(owner, value) : owner;
        return problem;
    }

    public override string Format(TOwner owner) => type.Format(get(owner));

    public override string FormatForKafka(TOwner owner, LimitOptions limits) => (Kafka, get(owner)) switch
    {
        ({ } kafka, TopicConfig.Unlimited) => kafka.Unlimited(limits).ToString(CultureInfo.InvariantCulture),
        (not null, long number) => number.ToString(CultureInfo.InvariantCulture),
        ({ } kafka, _) => kafka.Describe(Format(owner)),
        _ => Format(owner),
    };

    public override string? Refuse(TOwner owner) => type.Refuse(Name, get(owner));

    public override string? RefuseChange(TOwner before, TOwner after) => ChangeRule(get(before), get(after));

    public override string? RefuseOnBroker(TOwner owner, CoreOptions options) => BrokerRule(get(owner), options);

    public override (int Level, string What) Needed(TOwner owner) =>
        LevelOfValue(get(owner)) is var level && level > Level ? (level, $"{Name}={Format(owner)}") : (Level, Name);

    public override void Write(ref WireWriter writer, TOwner owner) => type.Write(ref writer, get(owner));

    public override TOwner Read(ref WireReader reader, TOwner owner) => Set(owner, type.Read(ref reader));

    private static bool AreEqual(T one, T other) => EqualityComparer<T>.Default.Equals(one, other);
}
