using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;

namespace ClusterLog.Server.Configuration;

/// <summary>Every setting there is, in the order in which help and documents list them.</summary>
internal static partial class SettingTable
{
    /// <summary>What every environment variable of ours begins with.</summary>
    public const string VariablePrefix = "CLUSTERLOG__";

    private static readonly Lazy<IReadOnlyList<Setting>> AllSettings =
        new(() => [.. Declared(inSections: false), .. Telemetry(), .. Declared(inSections: true)]);

    public static IReadOnlyList<Setting> All => AllSettings.Value;

    /// <summary>Finds a setting by its path, whatever the case.</summary>
    public static Setting? Find(string path) =>
        All.FirstOrDefault(setting => setting.Path.Equals(path, StringComparison.OrdinalIgnoreCase));

    private static IEnumerable<Setting> Declared(bool inSections) => DeclaredSetting.All
        .Where(declared => declared.Path.Contains('.', StringComparison.Ordinal) == inSections)
        .Select(SettingFormats.Of)
        .Select(ShowEffectiveDefault);

    private static Setting ShowEffectiveDefault(Setting setting) => setting.Path == "Amqp.MessageBytesMax"
        ? setting with { Read = o => OptionText.FormatBytes(o.Broker.Amqp.EffectiveMessageBytesMax(o.Broker.Limits)) }
        : setting;
}
