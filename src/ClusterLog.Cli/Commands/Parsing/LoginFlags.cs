using System.CommandLine;
using ClusterLog.Client;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>The global login options. None takes a secret, because other users can see a process's arguments.</summary>
internal static class LoginFlags
{
    private static readonly Option<string?> User = new("--user") { Description = "Log in as this user. Default: CLUSTERLOG_USER", HelpName = "NAME" };

    private static readonly Option<string?> PasswordFile = new("--password-file")
    {
        Description = "Password of --user. Default: CLUSTERLOG_PASSWORD or CLUSTERLOG_PASSWORD_FILE",
        HelpName = "FILE",
    };

    private static readonly Option<string?> TokenFile = new("--token-file")
    {
        Description = "Log in with this OIDC token. Default: CLUSTERLOG_TOKEN_FILE",
        HelpName = "FILE",
    };

    public static IReadOnlyList<Option> All { get; } = [User, PasswordFile, TokenFile];

    /// <summary>Options override variables, including those of the other kind of login.</summary>
    public static Credentials Read(ParseResult parse, Func<string, string?> variable)
    {
        var (user, passwordFile, tokenFile) = (Flag(User), Flag(PasswordFile), Flag(TokenFile));
        string? password = null;
        if (tokenFile is null)
        {
            tokenFile = (user ?? passwordFile) is null ? Variable("CLUSTERLOG_TOKEN_FILE") : null;
            user ??= Variable("CLUSTERLOG_USER");
            password = passwordFile is null ? Variable("CLUSTERLOG_PASSWORD") : null;
            passwordFile ??= password is null ? Variable("CLUSTERLOG_PASSWORD_FILE") : null;
        }

        return (user, password ?? passwordFile, tokenFile) switch
        {
            (not null, _, not null) => throw new UsageException("Give either --user (CLUSTERLOG_USER) or --token-file (CLUSTERLOG_TOKEN_FILE)."),
            (not null, null, _) => throw new UsageException("The user needs a password: give --password-file or set CLUSTERLOG_PASSWORD."),
            (null, not null, _) => throw new UsageException("The password needs a user: give --user or set CLUSTERLOG_USER."),
            _ => new Credentials { User = user, Password = password, PasswordFile = Expand(passwordFile), TokenFile = Expand(tokenFile) },
        };

        string? Flag(Option<string?> option) =>
            parse.GetValue(option) is not "" and var value ? value : throw new UsageException($"{option.Name} needs a value.");

        string? Variable(string name) => variable(name) is { Length: > 0 } value ? value : null;
    }

    private static string? Expand(string? path) => path is null ? null : HomePath.Expand(path);
}
