using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>All settings of a topic or of a subscription, and the operations that they drive. Immutable.</summary>
internal sealed class SettingTable<TOwner>
{
    private readonly string _kind;
    private readonly TOwner _defaults;
    private readonly SettingDescriptor<TOwner>[] _all;

    /// <param name="kind">"topic" or "subscription", for messages.</param>
    /// <param name="defaults">The values that are not stored.</param>
    /// <param name="groups">The settings in the order in which they are stored and listed. Only ever append.</param>
    public SettingTable(string kind, TOwner defaults, params SettingGroup<TOwner>[] groups)
    {
        (_kind, _defaults) = (kind, defaults);
        _all = [.. groups.SelectMany(static group => group.Settings)];
        Writable = [.. _all.Where(static setting => setting is { IsReadOnly: false, HasOwnName: true })];
        Codec = new(defaults, groups);
    }

    /// <summary>The settings that users can set.</summary>
    public IReadOnlyList<SettingDescriptor<TOwner>> Writable { get; }

    public SettingsCodec<TOwner> Codec { get; }

    /// <summary>Parses settings as users type them. Their ranges and combinations are checked later.</summary>
    /// <param name="given">Our names or Kafka's, in any case.</param>
    /// <param name="defaults">What the value <c>default</c> stands for.</param>
    /// <exception cref="BrokerException">InvalidArgument: an unknown or repeated name, or a bad value.</exception>
    public TChange ParseChange<TChange>(IEnumerable<KeyValuePair<string, string>> given, TOwner defaults)
        where TChange : SettingsChange<TOwner>, new()
    {
        var change = new TChange();
        var (values, named) = (change.Values, change.Named.ToBuilder());
        foreach (var (name, value) in given)
        {
            var setting = Find(name) ?? throw Unknown(name);
            var text = NormalizeValue(setting, name, value);
            var givenName = NormalizeName(name);
            ThrowIfInvalid(named.Add(setting) ? null : $"{givenName} is given more than once");
            if (text == SettingText.Default)
            {
                values = setting.Copy(defaults, values);
            }
            else
            {
                ThrowIfInvalid(setting.Parse(givenName, text, ref values));
            }
        }

        return change with { Values = values, Named = named.ToImmutable() };
    }

    /// <summary>The setting that a user means by our name or Kafka's, or null.</summary>
    public SettingDescriptor<TOwner>? Find(string name)
    {
        name = NormalizeName(name);
        return Writable.FirstOrDefault(setting => setting.Name == name || IsKafkaName(setting, name));
    }

    /// <summary>The writable settings, for a form.</summary>
    public SettingHelp[] Describe(Func<string, string> summaryOf) =>
        [.. Writable.Select(setting => setting.Describe(summaryOf(setting.Name), _defaults))];

    /// <summary>The listed settings with their canonical names and values.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Format(TOwner settings) =>
    [
        .. from setting in _all
           where setting.HasOwnName && setting.IsListed(settings)
           select KeyValuePair.Create(setting.Name, setting.Format(settings)),
    ];

    /// <summary>Why a value is not allowed, or null. Part of the replicated state machine.</summary>
    public string? Refuse(TOwner settings) => FirstProblem(setting => setting.Refuse(settings));

    /// <summary>Why a setting cannot change in this way, or null. Part of the replicated state machine.</summary>
    public string? RefuseChange(TOwner before, TOwner after) =>
        FirstProblem(setting => setting.RefuseChange(before, after));

    /// <exception cref="BrokerException">InvalidArgument: this broker cannot honor a value.</exception>
    public void RequireSupported(TOwner settings, CoreOptions options) =>
        ThrowIfInvalid(FirstProblem(setting => setting.RefuseOnBroker(settings, options)));

    /// <exception cref="BrokerException">InvalidArgument, unless the problem is null.</exception>
    public void ThrowIfInvalid(string? problem)
    {
        if (problem is not null)
        {
            throw new BrokerException(ErrorCode.InvalidArgument, $"Invalid {_kind} setting: {problem}.");
        }
    }

    /// <summary>The feature level that these settings need, and the setting that needs it.</summary>
    public (int Level, string What) Needed(TOwner settings) =>
        Needed(settings, setting => setting.Differs(settings, _defaults));

    /// <summary>The same for a change, which stores a setting that it names even if the value is the default.</summary>
    public (int Level, string What) Needed(SettingsChange<TOwner> change) =>
        Needed(change.Values, change.Named.Contains);

    private (int Level, string What) Needed(TOwner values, Func<SettingDescriptor<TOwner>, bool> isStored)
    {
        var highest = (Level: FeatureLevel.First, What: "");
        foreach (var (level, what) in _all.Where(isStored).Select(setting => setting.Needed(values)))
        {
            highest = level > highest.Level ? (level, $"the {_kind} setting {what}") : highest;
        }

        return highest;
    }

    private string? FirstProblem(Func<SettingDescriptor<TOwner>, string?> check) =>
        _all.Select(check).FirstOrDefault(static problem => problem is not null);

    private BrokerException Unknown(string name) => new(
        ErrorCode.InvalidArgument,
        $"Unknown {_kind} setting '{PrintableText.Shorten(NormalizeName(name))}'. "
        + $"The settings are {string.Join(", ", Writable.Select(static setting => setting.Name))}.");

    private static bool IsKafkaName(SettingDescriptor<TOwner> setting, string name) =>
        setting.Kafka is { } kafka && (kafka.Name == name || kafka.Synonym == name);

    private static string NormalizeName(string name) => name.Trim().ToLowerInvariant();

    private static string NormalizeValue(SettingDescriptor<TOwner> setting, string name, string value)
    {
        // Only keywords are folded: "None" is a valid topic name and routing key, and "1M" must not become "1m".
        var text = setting.IsText || value.Any(char.IsAsciiDigit) ? value.Trim() : value.Trim().ToLowerInvariant();
        return IsKafkaName(setting, NormalizeName(name)) ? setting.Kafka!.Translate(text) : text;
    }
}
