using System.Collections;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Server.Commands;
using ClusterLog.Server.Configuration;
using ClusterLog.Testing;

namespace ClusterLog.Server.Tests.Docs;

/// <summary>Generates the settings, error, metric and server command pages of docs/reference.</summary>
public sealed class ReferenceTests
{
    [Fact]
    public void BrokerSettings_Page_IsCurrent()
    {
        var page = new ReferencePage("settings.md");
        foreach (var section in SettingTable.All.GroupBy(setting => setting.Path.Split('.') is [var name, _, ..] ? name : "Broker"))
        {
            page.Add($"## {section.Key}");
            page.AddTable(["Setting", "Default", "Allowed", "Description"], section.Select(Row));
        }

        page.AssertCurrent();
    }

    [Fact]
    public void TopicSettings_Page_IsCurrent()
    {
        var page = new ReferencePage("topic-settings.md");
        Add("Topics", new XmlDocs(typeof(TopicSetting)), TopicDescriptors.Table, TopicConfig.Default);
        Add(
            "Subscriptions",
            new XmlDocs(typeof(SubscriptionSetting)),
            SubscriptionDescriptors.Table,
            SubscriptionSettingsText.Parse("NAME", []));
        page.AssertCurrent();

        void Add<T>(string title, XmlDocs docs, SettingTable<T> table, T defaults)
        {
            page.Add($"## {title}");
            page.AddTable(
                ["Setting", "Default", "Kafka name", "Description"],
                table.Writable.Select(setting => new[]
                {
                    $"`{setting.Name}`",
                    $"`{setting.Format(defaults)}`",
                    string.Join(", ", new[] { setting.Kafka?.Name, setting.Kafka?.Synonym }.OfType<string>()
                        .Select(name => $"`{name}`")),
                    docs.Of(setting.Name, "summary"),
                }));
        }
    }

    [Fact]
    public void Errors_Page_IsCurrent()
    {
        var page = new ReferencePage("errors.md");
        var docs = new XmlDocs(typeof(ErrorCode));
        page.AddTable(
            ["Code", "Name", "Transient", "Cause", "What to do"],
            Enum.GetValues<ErrorCode>().Select(code => new[]
            {
                $"{code:D}", $"`{code}`", ErrorCodes.IsTransient(code) ? "yes" : "no", docs.Of(code, "summary"), docs.Of(code, "remarks"),
            }));
        page.AssertCurrent();
    }

    [Fact]
    public void Metrics_Page_IsCurrent()
    {
        var page = new ReferencePage("metrics.md");
        page.AddTable(["Metric", "Type", "Unit", "Description"], ExportedMetrics.Rows);
        page.AssertCurrent();
    }

    [Fact]
    public void Commands_Page_IsCurrent()
    {
        var page = new ReferencePage("server-cli.md");
        var console = new ServerConsole(TextWriter.Null, TextWriter.Null, new Hashtable());
        foreach (var command in ServerCommand.CreateRoot(new RunCommand(console), console).Subcommands)
        {
            // The options of `run` that are settings are described in settings.md.
            var options = command.Options
                .Where(option => command.Name is not ("run" or "recover") || SettingTable.All.All(setting => setting.Option != option.Name));
            page.Add($"## {command.Name}");
            page.Add(command.Description);
            page.AddTable(
                ["Parameter", "Description"],
                [
                    .. command.Arguments.Select(argument => new[] { $"`{argument.Name}`", argument.Description }),
                    .. options.Select(option => new[]
                    {
                        $"`{option.Name}`",
                        option.HasDefaultValue && option.GetDefaultValue() is (string or int or Enum) and var value
                            ? $"{option.Description} Default: {value}."
                            : option.Description,
                    }),
                ]);
            page.Add((command as CommandWithExamples)?.Examples
                .Replace("Examples:", "Examples:\n", StringComparison.Ordinal)
                .Replace("\n  ", "\n    ", StringComparison.Ordinal));
        }

        page.AssertCurrent();
    }

    private static string[] Row(Setting setting)
    {
        var bounds = ConfigurationLoader.BoundsOf(setting, new ServerOptions());
        return
        [
            setting.Option is null ? $"`{setting.Path}`" : $"`{setting.Path}`, `{setting.Option}`",
            setting.Default,
            bounds.Length == 0 || setting.Path == "DataDirectory" ? setting.Form : bounds,
            setting.Description,
        ];
    }
}
