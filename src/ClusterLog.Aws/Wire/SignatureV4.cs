using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace ClusterLog.Aws.Wire;

/// <summary>The Signature Version 4 of a request, from its Authorization header or presigned URL.</summary>
internal sealed record SignatureV4(string KeyId, string Scope, string Region, string SignedHeaders, string Signature, bool IsPresigned)
{
    private const string Algorithm = "AWS4-HMAC-SHA256";

    /// <summary>HTTP/2's name for Host, which the JavaScript SDK signs. Kestrel presents it as Host.</summary>
    private const string Authority = ":authority";
    private const int ExpiresSecondsMax = 7 * 24 * 3600;
    private static readonly TimeSpan SkewMax = TimeSpan.FromMinutes(15);

    /// <summary>Null if the request is not signed.</summary>
    public static SignatureV4? Parse(HttpRequest request)
    {
        var header = request.Headers.Authorization.ToString();
        var isPresigned = header.Length == 0;
        if (isPresigned && !request.Query.ContainsKey("X-Amz-Signature"))
        {
            return null;
        }

        var parts = header.Split([' ', ',']);
        return (isPresigned ? Field("Algorithm") : parts[0]) == Algorithm
            && Field("Credential").Split('/', 2) is [var keyId, var scope]
            && scope.Split('/') is [{ Length: 8 }, { Length: > 0 and <= 64 } region, var service, "aws4_request"]
            && service is "sqs" or "sns" or "kinesis"
            && region.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_')
                ? new(keyId, scope, region, Field("SignedHeaders"), Field("Signature"), isPresigned)
                : throw Incomplete($"Expected {Algorithm} with a credential for sqs, sns or kinesis.");

        string Field(string name) =>
            (isPresigned ? (string?)request.Query["X-Amz-" + name] : Array.Find(parts, part => part.StartsWith(name + "=", StringComparison.Ordinal))?[(name.Length + 1)..])
            ?? throw Incomplete($"The signature lacks {name}.");
    }

    /// <summary>Also rejects a signature that has expired or does not cover the action.</summary>
    public string StringToSign(HttpRequest request, ReadOnlySpan<byte> body, DateTimeOffset now)
    {
        var names = SignedHeaders.Split(';');
        if (!(names.Contains("host") || names.Contains(Authority))
            || (request.Headers.ContainsKey("x-amz-target") && !names.Contains("x-amz-target"))
            || names.Distinct(StringComparer.OrdinalIgnoreCase).Count() < names.Length)
        {
            throw Incomplete("SignedHeaders must name each header once, and include Host and any X-Amz-Target.");
        }

        Dictionary<string, string> query = [];
        QueryForm.Decode(Encoding.UTF8.GetBytes(request.QueryString.Value?.TrimStart('?') ?? ""), query);
        query.Remove("X-Amz-Signature");
        var canonical = string.Join(
            '\n',
            request.Method,
            string.Join('/', request.Path.ToUriComponent().Split('/').Select(Uri.EscapeDataString)),
            string.Join('&', query.OrderBy(static one => Uri.EscapeDataString(one.Key), StringComparer.Ordinal).Select(static one => $"{Uri.EscapeDataString(one.Key)}={Uri.EscapeDataString(one.Value)}")),
            string.Concat(names.Select(name => $"{name}:{CanonicalHeader(request, name)}\n")),
            SignedHeaders,
            Convert.ToHexStringLower(SHA256.HashData(body)));
        return $"{Algorithm}\n{CheckDate(request, now)}\n{Scope}\n{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(canonical)))}";
    }

    public bool IsMadeWith(string secret, string stringToSign)
    {
        var expected = Scope.Split('/').Append(stringToSign)
            .Aggregate(Encoding.UTF8.GetBytes("AWS4" + secret), static (key, text) => HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(text)));
        return CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(Convert.ToHexStringLower(expected)), Encoding.UTF8.GetBytes(Signature));
    }

    private static string CanonicalHeader(HttpRequest request, string name)
    {
        var value = request.Headers[name == Authority ? "host" : name].ToString();
        return string.Join(' ', value.Split(' ', StringSplitOptions.RemoveEmptyEntries));
    }

    private static AwsException Incomplete(string message) => new("IncompleteSignature", message);

    private string CheckDate(HttpRequest request, DateTimeOffset now)
    {
        var date = (IsPresigned ? request.Query["X-Amz-Date"] : request.Headers["X-Amz-Date"]).ToString();
        if (!DateTimeOffset.TryParseExact(date, "yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var signedAt) || date[..8] != Scope[..8])
        {
            throw Incomplete("X-Amz-Date must be a time on the credential's date.");
        }

        var lifetime = !IsPresigned ? SkewMax
            : int.TryParse(request.Query["X-Amz-Expires"], NumberStyles.None, CultureInfo.InvariantCulture, out var seconds) && seconds <= ExpiresSecondsMax ? TimeSpan.FromSeconds(seconds)
            : throw Incomplete($"X-Amz-Expires must be 0 to {ExpiresSecondsMax}.");
        return now - signedAt <= lifetime && signedAt - now <= SkewMax ? date : throw new AwsException("RequestExpired", $"The signature is dated {date}, and it is now {now:u}.");
    }
}
