using System.CommandLine;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;
using ClusterLog.Server.Configuration;

namespace ClusterLog.Server.Commands;

/// <summary>`health`: asks the broker on this machine how it is, where there is no curl to do so.</summary>
internal sealed class HealthCommand
{
    private const string Examples =
        """
        Prints the broker's response. Exits with 0 if it is ready, 1 if it is unready or unreachable, and 2 for
        invalid arguments or configuration.

        Examples:
          clusterlog-server health
          clusterlog-server health --config /etc/clusterlog/broker.json
          until clusterlog-server health --http-listen 127.0.0.1:9412; do sleep 1; done
        """;

    private const string AddressPath = "HttpListen";

    /// <summary>Below what container engines and people wait.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);

    private readonly Option<string> _config = new("--config")
    {
        Description = "Read HttpListen from this configuration file.",
        HelpName = "FILE",
    };

    private readonly Option<string> _address = new("--http-listen")
    {
        Description =
            "The broker's HTTP address. Default: HttpListen from the environment or file, else 127.0.0.1:9402.",
        HelpName = "HOST:PORT",
    };

    private readonly Option<bool> _live = new("--live")
    {
        Description = "Check liveness instead of readiness.",
    };

    private readonly ServerConsole _console;

    private HealthCommand(ServerConsole console) => _console = console;

    public static Command Create(ServerConsole console)
    {
        var health = new HealthCommand(console);
        var command = new CommandWithExamples("health", "Check whether the local broker is ready.", Examples)
        {
            health._config,
            health._address,
            health._live,
        };
        command.SetAction(health.ExecuteAsync);
        return command;
    }

    private async Task<int> ExecuteAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var errors = new List<OptionError>();
        var address = FindAddress(parsed, errors);
        if (errors.Count > 0)
        {
            ConfigurationText.WriteErrors(_console.Error, errors);
            return ExitCode.Usage;
        }

        var path = parsed.GetValue(_live) ? "/health/live" : "/health/ready";
        return await AskAsync(new Uri($"http://{address}{path}"), cancellationToken);
    }

    // Of the broker's settings only this one counts: the others may be anywhere, and may even be wrong.
    private ListenAddress FindAddress(ParseResult parsed, List<OptionError> errors)
    {
        var file = parsed.GetValue(_config) is { } path ? JsonSource.Read(path) : new SourceContent([], []);
        errors.AddRange(file.Errors);
        var values = file.Values
            .Concat(EnvironmentSource.Read(_console.Variables).Values)
            .Where(static value => value.Path.Equals(AddressPath, StringComparison.OrdinalIgnoreCase));
        if (parsed.GetValue(_address) is { } given)
        {
            values = values.Append(new ConfiguredValue(AddressPath, given, "--http-listen"));
        }

        var address = new BrokerOptions().HttpListen;
        if (values.LastOrDefault() is { } value
            && !ListenAddress.TryParse(AddressParser.WithoutScheme(value.Text, "http://"), out address))
        {
            errors.Add(new OptionError(value.Origin, $"\"{value.Text}\"", ListenAddress.Form));
        }

        return address is { IsAnyAddress: true } ? address with { Host = LoopbackOf(address.Host) } : address!;
    }

    // Who listens on every interface is asked on the one that is always there.
    private static string LoopbackOf(string any) =>
        (any.Contains(':', StringComparison.Ordinal) ? IPAddress.IPv6Loopback : IPAddress.Loopback).ToString();

    [SuppressMessage("Security", "CA5359", Justification = "The probe sends no secret, and certificates rarely name the listen address.")]
    private async Task<int> AskAsync(Uri address, CancellationToken cancellationToken)
    {
        var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.CertificateChainPolicy = new() { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck };
        handler.SslOptions.RemoteCertificateValidationCallback = static (_, _, _, _) => true;
        using var client = new HttpClient(handler) { Timeout = Timeout };
        try
        {
            using var answer = await client.GetAsync(address, cancellationToken);
            if (answer.StatusCode == HttpStatusCode.BadRequest && address.Scheme == Uri.UriSchemeHttp)
            {
                // The port requires TLS.
                return await AskAsync(new UriBuilder(address) { Scheme = Uri.UriSchemeHttps }.Uri, cancellationToken);
            }

            await _console.Output.WriteLineAsync(await answer.Content.ReadAsStringAsync(cancellationToken));
            return answer.IsSuccessStatusCode ? ExitCode.Stopped : ExitCode.Failed;
        }
        catch (Exception error) when (error is HttpRequestException or TaskCanceledException)
        {
            await _console.Error.WriteLineAsync($"clusterlog-server: no answer from {address}: {error.Message}");
            return ExitCode.Failed;
        }
    }
}
