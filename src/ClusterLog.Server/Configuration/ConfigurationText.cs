using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Server.Configuration;

/// <summary>How configuration and what is wrong with it are shown to an operator.</summary>
internal static class ConfigurationText
{
    /// <summary>Every error on a line of its own, with the key, what was found and what is allowed.</summary>
    public static void WriteErrors(TextWriter writer, IReadOnlyList<OptionError> errors)
    {
        writer.WriteLine(errors.Count == 1
            ? "clusterlog-server: the configuration has 1 error:"
            : $"clusterlog-server: the configuration has {errors.Count} errors:");
        foreach (var error in errors)
        {
            // Masked before it is cut, because a partial secret may no longer match.
            writer.WriteLine(PrintableText.ForError(SecretText.Mask($"  {error}")));
        }
    }

    /// <summary>Writes one line per warning.</summary>
    public static void WriteWarnings(TextWriter writer, IEnumerable<string> warnings)
    {
        foreach (var warning in warnings)
        {
            writer.WriteLine(PrintableText.Escape($"clusterlog-server: warning: {warning}"));
        }
    }

    /// <summary>Every setting with its value and where that came from.</summary>
    public static void WriteEffective(TextWriter writer, LoadedConfiguration configuration)
    {
        var width = SettingTable.All.Max(setting => setting.Path.Length);
        foreach (var setting in SettingTable.All)
        {
            var origin = configuration.Origins.GetValueOrDefault(setting.Path, "default");
            var value = EffectiveSettings.Show(setting, configuration.Options);
            writer.WriteLine(PrintableText.Escape($"{setting.Path.PadRight(width)} = {(value.Length == 0 ? "(none)" : value)}  [{origin}]"));
        }
    }
}
