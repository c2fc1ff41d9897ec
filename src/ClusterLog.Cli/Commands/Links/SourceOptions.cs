using System.CommandLine;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ClusterLog.Cli.Commands.Accounts;
using ClusterLog.Cli.Records;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Sasl;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using ClusterLog.Protocol.Transports;

namespace ClusterLog.Cli.Commands.Links;

/// <summary>TLS and the logins at a link's source. No option takes a secret, since others can see arguments.</summary>
internal sealed class SourceOptions(CliHost host)
{
    private const string PasswordVariable = "CLUSTERLOG_SOURCE_PASSWORD";
    private const string RegistryPasswordVariable = "CLUSTERLOG_SOURCE_REGISTRY_PASSWORD";

    private readonly Option<bool> _tls = new("--source-tls")
    {
        Description = "Use TLS, trusting the brokers' system CAs unless --source-ca-file is given",
    };

    private readonly Option<string?> _ca =
        Text("--source-ca-file", "FILE", "Use TLS and trust these CAs").WithAlias("--source-tls-ca");

    private readonly Option<string?> _certificate =
        Text("--source-cert-file", "FILE", "Client certificate, PEM or PKCS#12").WithAlias("--source-tls-cert");

    private readonly Option<string?> _key =
        Options.Text("--source-key-file", "FILE", "PEM private key of the certificate").WithAlias("--source-tls-key");

    private readonly Option<string?> _keyPassword =
        Options.Text("--source-tls-password-file", "FILE", "Password of the key or PKCS#12 file");

    private readonly Option<string?> _user = Text("--source-user", "NAME", "Log in to the source as this user");

    private readonly Option<string?> _password = Options.Text(
        "--source-password-file", "FILE", $"Password of --source-user. Default: {PasswordVariable}, or a prompt");

    private readonly Option<string?> _mechanism = Text(
        "--source-mechanism",
        "NAME",
        "PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512. Default: what the source offers, and PLAIN only over TLS");

    private readonly Option<string?> _tokenUrl = Text(
        "--source-token-url",
        "URL",
        "Log in to Kafka with OAUTHBEARER. The user and password are the client id and secret");

    private readonly Option<string?> _tokenScope = Text("--source-token-scope", "SCOPE", "Request this OAuth scope");

    private readonly Option<string?> _extensions =
        Text("--source-sasl-extensions", "NAME=VALUE,...", "Send these extensions with the token");

    private readonly Option<string?> _registry = Text("--source-registry", "URL", "A Kafka source's schema registry");

    private readonly Option<string?> _registryUser =
        Text("--source-registry-user", "NAME", "Log in to the registry as this user");

    private readonly Option<string?> _registryPassword = Options.Text(
        "--source-registry-password-file",
        "FILE",
        $"Password of the registry user. Default: {RegistryPasswordVariable}, or a prompt");

    public Option[] CreateAll() =>
        [.. CreateNative(), _tokenUrl, _tokenScope, _extensions, _registry, _registryUser, _registryPassword];

    /// <summary>Only the options of a ClusterLog source.</summary>
    public Option[] CreateNative()
    {
        _mechanism.CompletionSources.Add(SaslMechanisms.Plain, SaslMechanisms.ScramSha256, SaslMechanisms.ScramSha512);
        return [_tls, _ca, _certificate, _key, _keyPassword, _user, _password, _mechanism];
    }

    /// <summary>A client that connects to a ClusterLog source as the link with these options would.</summary>
    public ClusterLogClient Connect(AccountRun run, LinkDefinition link, LinkSecrets secrets)
    {
        var (files, local) = (ReadFiles(run.Parse), run.Client.Access.Options);
        var options = new ClusterLogClientOptions
        {
            Bootstrap = link.Bootstrap,
            Tls = new()
            {
                Enabled = link.UsesTls,
                CaFile = files.CaFile,
                CertificateFile = files.CertificateFile,
                KeyFile = files.KeyFile,
                PasswordFile = files.PasswordFile,
            },
            ClientName = local.ClientName,
            RequestTimeout = local.RequestTimeout,
            ConnectTimeout = local.ConnectTimeout,
            TimeProvider = local.TimeProvider,
        };
        if (link.User.Length > 0)
        {
            var isSha512 = link.Mechanism == SaslMechanisms.ScramSha512;
            options.Credentials = new()
            {
                User = link.User,
                Password = secrets.Password,
                Mechanism = isSha512 ? ScramMechanism.Sha512 : ScramMechanism.Sha256,
                UsesPlain = link.Mechanism == SaslMechanisms.Plain,
            };
        }

        return new(options);
    }

    /// <summary>The function applies the options that were given. Secrets that were not given are empty.</summary>
    public async Task<(Func<LinkDefinition, LinkDefinition> Change, LinkSecrets Secrets)> ReadChangeAsync(
        AccountRun run)
    {
        var parse = run.Parse;
        var files = ReadFiles(parse);
        if (string.IsNullOrEmpty(files.CertificateFile) && (files.KeyFile ?? files.PasswordFile) is not null)
        {
            throw new UsageException($"{_key.Name} and {_keyPassword.Name} need {_certificate.Name}.");
        }

        var loaded = (files with { KeyStorage = X509KeyStorageFlags.Exportable }).Load();
        X509Certificate2[] chain = loaded.Identity is { } own
            ? [own.TargetCertificate, .. own.IntermediateCertificates]
            : [];
        var authorities = files.CaFile is null ? null : loaded.Authorities?.ExportCertificatePems() ?? "";
        var identity = files.CertificateFile is null
            ? null
            : new X509Certificate2Collection(chain).ExportCertificatePems();
        return (link => ApplyTls(parse, ApplyLogins(parse, link), authorities, identity), new()
        {
            ClientKey = chain is [var leaf, ..] ? ExportKey(leaf, files.KeyFile ?? files.CertificateFile) : "",
            Password = await ReadPasswordAsync(run, _user, _password, PasswordVariable),
            RegistryPassword = await ReadPasswordAsync(run, _registryUser, _registryPassword, RegistryPasswordVariable),
        });
    }

    private TlsFiles ReadFiles(ParseResult parse)
    {
        return new(PathOf(_ca), PathOf(_certificate), PathOf(_key), PathOf(_keyPassword));

        string? PathOf(Option<string?> option) =>
            parse.GetValue(option) is { Length: > 0 } path ? HomePath.Expand(path) : parse.GetValue(option);
    }

    private LinkDefinition ApplyLogins(ParseResult parse, LinkDefinition link)
    {
        var (user, registry) = (parse.GetValue(_user), parse.GetValue(_registry));
        var mechanism = parse.GetValue(_mechanism)?.ToUpperInvariant() ?? parse.GetValue(_tokenUrl) switch
        {
            { Length: > 0 } => SaslMechanisms.OAuthBearer,
            "" when link.TokenUrl.Length > 0 => "",
            _ => user == "" ? "" : link.Mechanism,
        };
        var keepsOAuth = mechanism == SaslMechanisms.OAuthBearer;
        return link with
        {
            User = user ?? link.User,
            Mechanism = mechanism,
            TokenUrl = parse.GetValue(_tokenUrl) ?? (keepsOAuth ? link.TokenUrl : ""),
            TokenScope = parse.GetValue(_tokenScope) ?? (keepsOAuth ? link.TokenScope : ""),
            SaslExtensions = parse.GetValue(_extensions) ?? (keepsOAuth ? link.SaslExtensions : ""),
            RegistryUrl = registry ?? link.RegistryUrl,
            RegistryUser = parse.GetValue(_registryUser) ?? (registry == "" ? "" : link.RegistryUser),
        };
    }

    /// <summary>The certificates are PEM: null if their option was not given, and empty if it clears them.</summary>
    private LinkDefinition ApplyTls(ParseResult parse, LinkDefinition link, string? authorities, string? identity)
    {
        var usesTls = parse.GetResult(_tls) is { Implicit: false }
            ? parse.GetValue(_tls)
            : link.UsesTls || authorities is [_, ..] || identity is [_, ..];

        var keepsStored = usesTls || link.HasHttpsUrl;
        return link with
        {
            UsesTls = usesTls,
            CaCertificates = authorities ?? (keepsStored ? link.CaCertificates : ""),
            ClientCertificate = identity ?? (keepsStored ? link.ClientCertificate : ""),
        };
    }

    private static string ExportKey(X509Certificate2 certificate, string? path)
    {
        try
        {
            using var key = (AsymmetricAlgorithm?)certificate.GetRSAPrivateKey() ?? certificate.GetECDsaPrivateKey();
            return key?.ExportPkcs8PrivateKeyPem() ?? throw new IOException($"The key in '{path}' must be RSA or EC.");
        }
        catch (CryptographicException error)
        {
            throw new IOException($"The key in '{path}' cannot be converted. Give it as an unencrypted PEM.", error);
        }
    }

    /// <summary>The variable counts only with the user's option, so that it never changes a link by accident.</summary>
    private async Task<string> ReadPasswordAsync(
        AccountRun run, Option<string?> user, Option<string?> file, string variable)
    {
        var console = run.Context.Console;
        if (run.Parse.GetValue(file) is { } path)
        {
            using var input = InputFile.Open(path, console);
            return await PasswordText.ReadAsync(input.Stream, path == "-" ? "standard input" : $"'{path}'", run.Cancel);
        }

        if (run.Parse.GetValue(user) is not { Length: > 0 } name)
        {
            return "";
        }

        var password = host.Variable(variable) ?? "";
        if (password.Length == 0 && console.IsInputTerminal)
        {
            var prompt = $"Password of {user.Name} {PrintableText.Escape(name)}: ";
            password = await HiddenInput.AskAsync(console.Error, prompt, run.Cancel);
        }

        return password.Length > 0
            ? password
            : throw new UsageException($"{user.Name} needs a password: give {file.Name} or set {variable}.");
    }

    private static Option<string?> Text(string name, string helpName, string description) =>
        new(name) { Description = description, HelpName = helpName };
}
