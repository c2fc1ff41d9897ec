using System.Security.Authentication;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Connections;

/// <summary>Gets the current password or token of <see cref="Credentials"/>. Errors never quote it. Thread safe.</summary>
internal sealed class SecretSource(Credentials credentials, TokenProviderCalls provider)
{
    private const int TokenLengthMax = 32_000;
    private const string Scheme = "Bearer ";

    private readonly Lock _gate = new();
    private Task<string>? _reading;
    private string? _last;
    private bool _isPipe;

    public Task<string> GetAsync(CancellationToken cancellationToken)
    {
        if (credentials.Password is { Length: > 0 } password)
        {
            return Task.FromResult(password);
        }

        if (credentials.TokenProvider is not null)
        {
            return CallAsync(cancellationToken);
        }

        lock (_gate)
        {
            // A pipe can be read only once, and opening one may block.
            if (_reading is null || (_reading.IsCompleted && !_isPipe))
            {
                _reading = Task.Run(ReadFileAsync, CancellationToken.None);
            }

            return _reading.WaitAsync(cancellationToken);
        }
    }

    private async Task<string> CallAsync(CancellationToken cancellationToken)
    {
        string? token;
        try
        {
            token = await provider.GetAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            throw new ClusterLogException(ErrorCode.MetadataNotAvailable, $"The token provider failed or timed out: {error.Message}", error);
        }

        return ParseToken(token ?? string.Empty, "the token provider");
    }

    private static string ParseToken(string text, string source)
    {
        var token = text.Trim();
        token = token.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) ? token[Scheme.Length..] : token;
        return token.Length > 0 && text.Length <= TokenLengthMax && token.All(static c => char.IsAsciiLetterOrDigit(c) || "-._~+/=".Contains(c))
            ? token
            : throw new AuthenticationException($"expected one token of at most {TokenLengthMax} characters, and nothing else, from {source}");
    }

    private async Task<string> ReadFileAsync()
    {
        var path = (credentials.HasToken ? credentials.TokenFile : credentials.PasswordFile)!;
        try
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            _isPipe = !file.CanSeek;
            if (!credentials.HasToken)
            {
                return _last = await PasswordText.ReadAsync(file, $"'{path}'", CancellationToken.None).ConfigureAwait(false);
            }

            using var reader = new StreamReader(file);
            var text = new char[TokenLengthMax + 1];
            return _last = ParseToken(new string(text, 0, await reader.ReadBlockAsync(text).ConfigureAwait(false)), $"'{path}'");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or AuthenticationException)
        {
            // The file may be missing or empty for a moment while it is replaced.
            var file = $"the {(credentials.HasToken ? "token" : "password")} file '{PrintableText.Shorten(path)}'";
            var problem = error switch
            {
                AuthenticationException => error.Message,
                FileNotFoundException or DirectoryNotFoundException => $"{file} does not exist",
                _ => $"{file} cannot be read: {PrintableText.Shorten(error.Message)}",
            };
            return _last ?? throw new AuthenticationException(problem.TrimEnd('.'), error);
        }
    }
}
