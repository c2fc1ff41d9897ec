using System.CommandLine;
using ClusterLog.Server.Configuration;

namespace ClusterLog.Server.Commands;

/// <summary>The options that give a command a broker's configuration.</summary>
internal sealed class ConfigurationOptions
{
    private readonly Option<string> _config = new("--config")
    {
        Description = "JSON configuration file.",
        HelpName = "FILE",
    };

    private readonly SettingOptions _settings = new();

    public void AddTo(Command command)
    {
        command.Options.Add(_config);
        _settings.AddTo(command);
    }

    /// <summary>Reads all sources, in rising precedence.</summary>
    public LoadedConfiguration Load(ParseResult parsed, ServerConsole console)
    {
        var file = parsed.GetResult(_config)?.Tokens is [.., var last] ? last.Value : null;
        return ConfigurationLoader.Load(
            OpenTelemetrySource.Read(console.Variables),
            file is null ? new SourceContent([], []) : JsonSource.Read(file),
            EnvironmentSource.Read(console.Variables),
            _settings.Read(parsed));
    }
}
