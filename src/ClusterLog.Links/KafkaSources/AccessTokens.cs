using System.Net;
using System.Text;
using System.Text.Json;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Links.KafkaSources;

/// <summary>Gets a link's tokens with the client credentials grant (RFC 6749, section 4.4). Thread safe.</summary>
internal sealed class AccessTokens(SourceContext context)
{
    private const int ResponseBytesMax = 256 << 10;

    /// <summary>Only new connections need a token, so this is enough. A revoked token is soon replaced.</summary>
    private const double ReuseSecondsMax = 60;

    private volatile Issued? _last;

    /// <exception cref="SourceException">The endpoint failed, or gave no token.</exception>
    public async Task<string> GetAsync(CancellationToken cancellationToken)
    {
        var time = context.Services.Time;
        if (_last is { } last && time.GetElapsedTime(last.AskedAt).TotalSeconds < last.ReuseSeconds)
        {
            return last.Token;
        }

        try
        {
            var askedAt = time.GetTimestamp();
            var (status, body) = await PostAsync(cancellationToken);
            var answer = Parse(body);
            if (status != HttpStatusCode.OK)
            {
                var error = KafkaErrorText.Printable(answer.GetValueOrDefault("error", "no error code"));
                throw Failure($"it answers with status {(int)status} ({error})");
            }

            var token = answer.GetValueOrDefault("access_token", "");
            if (token.Length == 0 || token.AsSpan().ContainsAnyExceptInRange('!', '~'))
            {
                throw Failure("its answer has no valid access_token");
            }

            var seconds = int.TryParse(answer.GetValueOrDefault("expires_in"), null, out var given) ? given : 0;
            _last = new(token, askedAt, Math.Min(seconds / 2.0, ReuseSecondsMax));
            return token;
        }
        catch (HttpRequestException error)
        {
            throw Failure((error.InnerException ?? error).Message);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw Failure($"it did not answer within {HumanFormat.ExactDuration(SourceDialer.SilenceMax)}");
        }
    }

    /// <summary>The strings and numbers of a JSON object; none for anything else, such as an error page.</summary>
    private static Dictionary<string, string> Parse(byte[] body)
    {
        try
        {
            using var json = JsonDocument.Parse(body);
            return json.RootElement.EnumerateObject()
                .Where(static one => one.Value.ValueKind is JsonValueKind.String or JsonValueKind.Number)
                .ToDictionary(static one => one.Name, static one => one.Value.ToString());
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            return [];
        }
    }

    private async Task<(HttpStatusCode Status, byte[] Body)> PostAsync(CancellationToken cancellationToken)
    {
        var link = context.Definition;
        using var http = new HttpClient(new SourceDialer(context).CreateHttpHandler())
        {
            MaxResponseContentBufferSize = ResponseBytesMax,
            Timeout = SourceDialer.SilenceMax,
        };
        var login = $"{Uri.EscapeDataString(link.User)}:{Uri.EscapeDataString(context.Secrets.Password)}";
        http.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(Encoding.ASCII.GetBytes(login)));
        http.DefaultRequestHeaders.Add("Accept", "application/json");
        KeyValuePair<string, string>[] fields =
            [new("grant_type", "client_credentials"), new("scope", link.TokenScope)];
        using var form = new FormUrlEncodedContent(fields.Where(static one => one.Value.Length > 0));
        using var response = await http.PostAsync(new Uri(link.TokenUrl), form, cancellationToken);
        return (response.StatusCode, await response.Content.ReadAsByteArrayAsync(cancellationToken));
    }

    private SourceException Failure(string reason) =>
        new($"Cannot get a token from {PrintableText.Shorten(context.Definition.TokenUrl)}: {reason.TrimEnd('.')}.");

    private sealed record Issued(string Token, long AskedAt, double ReuseSeconds);
}
