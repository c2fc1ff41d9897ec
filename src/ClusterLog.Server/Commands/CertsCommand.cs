using System.CommandLine;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Hosting.Tls;
using ClusterLog.Protocol.Text;
using ClusterLog.Server.Configuration;

namespace ClusterLog.Server.Commands;

/// <summary>`certs`: creates a CA, and certificates for brokers and clients.</summary>
internal sealed class CertsCommand(ServerConsole console)
{
    private const string Examples =
        """
        Creates ca.crt and ca.key unless they exist, then NAME.crt and NAME.key for each broker and client.
        Keep ca.key off the brokers.

        Examples:
          clusterlog-server certs --out certs --broker broker-1=b1.example.com,10.0.0.1 --broker b2.example.com
          clusterlog-server certs --out certs --client alice --days 90
          clusterlog-server certs --out certs --broker b2.example.com --force
        """;

    private readonly Option<string> _out = new("--out") { Description = "Directory of the CA and certificates. Default: ./certs.", HelpName = "DIR" };
    private readonly Option<string[]> _clients = new("--client") { Description = "Create a certificate for this user. Repeatable.", HelpName = "NAME" };
    private readonly Option<string> _days = new("--days") { Description = "Validity, limited by that of the CA. Default: 365.", HelpName = "N" };
    private readonly Option<bool> _force = new("--force") { Description = "Replace existing certificates, but never the CA." };
    private readonly Option<string[]> _brokers = new("--broker")
    {
        Description = "Create a broker's certificate for these hosts. NAME defaults to the first. Repeatable.",
        HelpName = "[NAME=]HOST,...",
    };

    public static Command Create(ServerConsole console)
    {
        var certs = new CertsCommand(console);
        var command = new CommandWithExamples("certs", "Create a CA and TLS certificates.", Examples)
        {
            certs._out, certs._brokers, certs._clients, certs._days, certs._force,
        };
        command.SetAction(certs.Execute);
        return command;
    }

    private static Subject ParseBroker(string text)
    {
        var parts = text.Split('=', 2, StringSplitOptions.TrimEntries);
        var hosts = parts[^1].Split(',', StringSplitOptions.TrimEntries);
        return new Subject("--broker", parts.Length == 2 ? parts[0] : hosts[0], hosts);
    }

    private static IEnumerable<OptionError> Check(Subject[] subjects, string directory, bool replaces)
    {
        var seen = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (option, name, hosts) in subjects)
        {
            var (certificate, key) = CertificateAuthority.FilesOf(directory, name);
            if (hosts.FirstOrDefault(static host => Uri.CheckHostName(host is ['*', '.', .. var domain] ? domain : host) == UriHostNameType.Unknown) is { } bad)
            {
                yield return new OptionError(option, $"\"{bad}\"", "a DNS name or IP address, without a port");
            }
            else if (!CertificateAuthority.IsValidName(name) || !seen.Add(name))
            {
                yield return new OptionError(option, $"\"{name}\"", $"a unique NAME of {CertificateAuthority.NameForm}");
            }
            else if (!replaces && (File.Exists(certificate) || File.Exists(key)))
            {
                yield return new OptionError(option, $"\"{name}\", whose files exist", "another name, or --force to replace them");
            }
        }
    }

    private int Execute(ParseResult parsed)
    {
        var directory = HomePath.Expand(parsed.GetValue(_out) ?? "certs");
        Subject[] subjects =
        [
            .. (parsed.GetValue(_brokers) ?? []).Select(ParseBroker),
            .. (parsed.GetValue(_clients) ?? []).Select(static name => new Subject("--client", name, [])),
        ];
        var errors = Check(subjects, directory, parsed.GetValue(_force)).ToList();
        var days = CertificateAuthority.DefaultDays;
        if (parsed.GetValue(_days) is { } text && !(WholeNumber.TryParse(text, out days) && days is > 0 and <= CertificateAuthority.CaDays))
        {
            errors.Add(new OptionError("--days", $"\"{text}\"", $"1 to {CertificateAuthority.CaDays}"));
        }

        if (errors.Count > 0)
        {
            ConfigurationText.WriteErrors(console.Error, errors);
            return ExitCode.Usage;
        }

        try
        {
            using var ca = CertificateAuthority.OpenOrCreate(directory, TimeProvider.System);
            console.Output.WriteLine(PrintableText.Escape($"CA: {ca.CaFile}"));
            foreach (var (_, name, hosts) in subjects)
            {
                var (certificate, key) = hosts.Length > 0 ? ca.IssueBroker(name, hosts, days) : ca.IssueClient(name, days);
                console.Output.WriteLine(PrintableText.Escape($"{name}: {certificate} {key}"));
            }

            return ExitCode.Stopped;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            console.Error.WriteLine($"clusterlog-server: {PrintableText.Escape(error.Message)}");
            return ExitCode.Failed;
        }
    }

    private sealed record Subject(string Option, string Name, string[] Hosts);
}
