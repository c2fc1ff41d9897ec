using System.Net;
using System.Text;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Links.Schemas;

/// <summary>A registry with Confluent's REST API. It uses only routes that other implementations have.</summary>
internal sealed class RestRegistry : ISourceRegistry, IDisposable
{
    /// <summary>Holds a schema of the largest size after JSON's escaping, or 100,000 subjects.</summary>
    public const int ResponseBytesMax = 16 << 20;

    /// <summary>Confluent cuts a listing off at this many subjects, unless it is read in pages.</summary>
    private const int SubjectsPerPage = 10_000;

    private const int SubjectsMax = 200_000;

    private readonly HttpClient _http;
    private readonly string _url;

    public RestRegistry(SourceContext context)
    {
        _url = context.Definition.RegistryUrl.TrimEnd('/');
        _http = new(new SourceDialer(context).CreateHttpHandler())
        {
            MaxResponseContentBufferSize = ResponseBytesMax,
            Timeout = SourceDialer.SilenceMax,
        };
        _http.DefaultRequestHeaders.Add("Accept", "application/vnd.schemaregistry.v1+json, application/json");
        if (context.Definition.RegistryUser is { Length: > 0 } user)
        {
            var login = Encoding.UTF8.GetBytes($"{user}:{context.Secrets.RegistryPassword}");
            _http.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(login));
        }
    }

    public void Dispose() => _http.Dispose();

    public async Task<IReadOnlyList<string>> ListSubjectsAsync(CancellationToken cancellationToken)
    {
        var subjects = new HashSet<string>();
        for (var path = "subjects?deleted=true"; ; path = $"subjects?deleted=true&offset={subjects.Count}")
        {
            var page = await GetAsync(path, RegistryJson.ReadSubjects, cancellationToken)
                ?? throw Failure("it has no route /subjects");

            // A registry without pages repeats its answer.
            if (page.Count(subjects.Add) < SubjectsPerPage)
            {
                return [.. subjects];
            }

            if (subjects.Count > SubjectsMax)
            {
                throw Failure($"it has more than {SubjectsMax} subjects");
            }
        }
    }

    public async Task<IReadOnlyList<(int Number, bool IsDeleted)>> ListVersionsAsync(
        string subject, CancellationToken cancellationToken)
    {
        // In this order, a version that is registered in between does not look deleted.
        var path = $"subjects/{Uri.EscapeDataString(subject)}/versions";
        var all = await GetAsync($"{path}?deleted=true", RegistryJson.ReadNumbers, cancellationToken) ?? [];
        var live = (await GetAsync(path, RegistryJson.ReadNumbers, cancellationToken) ?? []).ToHashSet();
        return all.ConvertAll(number => (number, !live.Contains(number)));
    }

    public async Task<IReadOnlyList<(string Subject, int Number)>> ListUsesAsync(
        int id, CancellationToken cancellationToken) =>
        await GetAsync($"schemas/ids/{id}/versions?deleted=true", RegistryJson.ReadUses, cancellationToken) ?? [];

    public async Task<SourceSchema?> ReadAsync(string subject, int number, CancellationToken cancellationToken)
    {
        if (subject.StartsWith(":.", StringComparison.Ordinal))
        {
            throw new InvalidDataException("It is in a context, whose ids would collide with the default context's.");
        }

        var path = $"subjects/{Uri.EscapeDataString(subject)}/versions/{number}?deleted=true";
        return await GetAsync(path, cancellationToken) is { } body ? RegistryJson.ReadVersion(body) : null;
    }

    public async Task<SchemaConfig> ReadConfigAsync(string subject, CancellationToken cancellationToken)
    {
        var path = subject.Length == 0 ? "config" : $"config/{Uri.EscapeDataString(subject)}";
        return await GetAsync(path, RegistryJson.ReadConfig, cancellationToken) ?? SchemaConfig.Empty;
    }

    private async Task<T?> GetAsync<T>(string path, Func<ReadOnlyMemory<byte>, T> read, CancellationToken token)
        where T : class
    {
        try
        {
            return await GetAsync(path, token) is { } body ? read(body) : null;
        }
        catch (InvalidDataException error)
        {
            throw Failure(error.Message, error);
        }
    }

    /// <summary>Null for status 404.</summary>
    private async Task<byte[]?> GetAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            using var response = await _http.GetAsync(new Uri($"{_url}/{path}"), cancellationToken);
            return response.StatusCode switch
            {
                HttpStatusCode.OK => await response.Content.ReadAsByteArrayAsync(cancellationToken),
                HttpStatusCode.NotFound => null,
                HttpStatusCode.Forbidden => throw new UnauthorizedAccessException("The registry denies access."),
                HttpStatusCode.Unauthorized => throw Failure("it refuses the registry user or password"),
                var status => throw Failure($"it answers with status {(int)status}"),
            };
        }
        catch (Exception error) when (error is HttpRequestException or UriFormatException or NotSupportedException)
        {
            throw Failure((error.InnerException ?? error).Message, error);
        }
        catch (OperationCanceledException error) when (!cancellationToken.IsCancellationRequested)
        {
            throw Failure($"it did not answer within {HumanFormat.ExactDuration(_http.Timeout)}", error);
        }
    }

    private SourceException Failure(string reason, Exception? cause = null) =>
        new($"Cannot read the schema registry at {PrintableText.Shorten(_url)}: {reason.TrimEnd('.')}.", cause);
}
