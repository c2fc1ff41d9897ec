using System.CommandLine;
using System.Text;
using System.Text.Json;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>Named connection profiles. Each is a JSON file of values that replace the connection's environment variables.</summary>
internal sealed class ProfileStore(Func<string, string?> variable)
{
    private const string DefaultName = "default";
    private const int FileBytesMax = 64 << 10;

    private static readonly JsonDocumentOptions Syntax =
        new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip, AllowDuplicateProperties = false };

    private static readonly Dictionary<string, Func<ClusterLogClientOptions, string?>> Keys = new()
    {
        [GlobalOptions.BootstrapVariable] = o => string.Join(',', o.Bootstrap),
        ["CLUSTERLOG_TLS"] = o => o.Tls.Enabled ? "true" : null,
        ["CLUSTERLOG_TLS_CA"] = o => Absolute(o.Tls.CaFile),
        ["CLUSTERLOG_TLS_CERT"] = o => Absolute(o.Tls.CertificateFile),
        ["CLUSTERLOG_TLS_KEY"] = o => Absolute(o.Tls.KeyFile),
        ["CLUSTERLOG_TLS_PASSWORD_FILE"] = o => Absolute(o.Tls.PasswordFile),
        ["CLUSTERLOG_USER"] = o => o.Credentials.User,
        ["CLUSTERLOG_PASSWORD"] = o => o.Credentials.Password,
        ["CLUSTERLOG_PASSWORD_FILE"] = o => Absolute(o.Credentials.PasswordFile),
        ["CLUSTERLOG_TOKEN_FILE"] = o => Absolute(o.Credentials.TokenFile),
    };

    public IEnumerable<string> Names => Directory.Exists(Folder)
        ? Directory.GetFiles(Folder, "*.json").Select(static path => Path.GetFileNameWithoutExtension(path)).Where(IsValidName).Order(StringComparer.Ordinal)
        : [];

    private string? Folder => (Variable("XDG_CONFIG_HOME") ?? Variable("APPDATA")) is { } config ? Path.Join(config, "clusterlog", "profiles")
        : Variable("HOME") is { } home ? Path.Join(home, ".config", "clusterlog", "profiles")
        : null;

    /// <summary>The selected profile's values, else the environment's. Mixing them could send one cluster's credentials to another.</summary>
    public Func<string, string?> Select(ParseResult parse)
    {
        var name = parse.GetValue(GlobalOptions.Profile) ?? Variable("CLUSTERLOG_PROFILE");
        var usesDefault = parse.GetValue(GlobalOptions.Bootstrap) is not { Length: > 0 } && Keys.Keys.All(key => Variable(key) is null)
            && Folder is not null && File.Exists(PathOf(DefaultName));
        return name is null && !usesDefault ? variable : Read(name ?? DefaultName).GetValueOrDefault;
    }

    /// <summary>Errors never quote the file, which may hold a password.</summary>
    public Dictionary<string, string> Read(string name)
    {
        var path = ExistingPathOf(name);
        if (new FileInfo(path).Length > FileBytesMax)
        {
            throw new UsageException($"The profile {path} is larger than {FileBytesMax >> 10} KiB.");
        }

        try
        {
            using var json = JsonDocument.Parse(File.ReadAllText(path, new UTF8Encoding(false, throwOnInvalidBytes: true)), Syntax);
            var values = json.RootElement.EnumerateObject().ToDictionary(static item => item.Name, static item => item.Value.GetString() ?? "");
            return values.Keys.All(Keys.ContainsKey)
                ? values
                : throw new UsageException($"The profile {path} has an unknown key. Allowed: {string.Join(", ", Keys.Keys)}.");
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or DecoderFallbackException)
        {
            var place = error is JsonException { LineNumber: { } line } ? $" (line {line + 1})" : "";
            throw new UsageException($"The profile {path} must be a UTF-8 JSON object with unique keys and string values{place}.");
        }
    }

    /// <summary>Creates or replaces a profile, and returns its path.</summary>
    public string Save(string name, ClusterLogClientOptions options)
    {
        var path = PathOf(name);
        var values = (from key in Keys let value = key.Value(options) where value is not null select (key.Key, value)).ToDictionary();
        Directory.CreateDirectory(Folder!);
        CredentialFile.Write(path, Encoding.UTF8.GetBytes(CliJson.Write(values)));
        return path;
    }

    /// <summary>Deletes a profile, and returns the path that it had.</summary>
    public string Delete(string name, bool mayBeMissing)
    {
        var path = mayBeMissing ? PathOf(name) : ExistingPathOf(name);
        if (File.Exists(path))
        {
            File.Delete(path);
        }

        return path;
    }

    private static string? Absolute(string? path) => path is null ? null
        : File.Exists(path) ? Path.GetFullPath(path)
        : throw new UsageException($"The file '{path}' does not exist.");

    private static bool IsValidName(string name) =>
        name.Length is > 0 and <= 64 && char.IsLetterOrDigit(name[0]) && name.All(static c => char.IsLetterOrDigit(c) || c is '.' or '_' or '-');

    private string ExistingPathOf(string name) =>
        File.Exists(PathOf(name)) ? PathOf(name) : throw new UsageException($"There is no profile '{name}'. See `clusterlog profile list`.");

    private string PathOf(string name) => IsValidName(name)
        ? Path.Join(Folder ?? throw new UsageException("Profiles need HOME or XDG_CONFIG_HOME to be set."), name + ".json")
        : throw new UsageException(
            "A profile name has 1 to 64 letters, digits and . _ -, and starts with a letter or digit; "
            + $"found '{PrintableText.Shorten(name)}'.");

    private string? Variable(string name) => variable(name) is { Length: > 0 } value ? value : null;
}
