using ClusterLog.Protocol.Reports;

namespace ClusterLog.Server.Configuration;

/// <summary>The settings of a running broker, as its administrators see them.</summary>
internal static class EffectiveSettings
{
    /// <summary>Lets the broker answer DescribeSettings, and report its unsafe settings.</summary>
    /// <param name="origins">As in <see cref="LoadedConfiguration"/>.</param>
    public static void Publish(ServerOptions options, IReadOnlyDictionary<string, string>? origins = null)
    {
        options.Broker.ListSettings = () => List(options, origins);
        options.Broker.ListOpenListeners = () => OpenListeners.Find(options.Broker)
            .Select(static listener => $"{listener.Address} lacks {listener.Missing}");
    }

    /// <summary>A setting's value without secrets.</summary>
    public static string Show(Setting setting, ServerOptions options)
    {
        var value = setting.Read(options);
        return setting.IsSecret && value.Length > 0 ? "(a secret)" : SecretText.Mask(value);
    }

    private static BrokerSetting[] List(ServerOptions options, IReadOnlyDictionary<string, string>? origins)
    {
        var defaults = new ServerOptions();
        return
        [
            .. SettingTable.All.Select(setting => new BrokerSetting(
                setting.Path,
                Show(setting, options),
                setting.Default,
                setting.Read(options) == setting.Read(defaults),
                SecretText.Mask(origins?.GetValueOrDefault(setting.Path) ?? ""),
                setting.Description)),
        ];
    }
}
