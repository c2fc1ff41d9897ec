using System.Text;
using ClusterLog.Protocol.Text;
using Microsoft.AspNetCore.Http;

namespace ClusterLog.Aws.Wire;

/// <summary>A decoded request of either protocol.</summary>
internal sealed record AwsRequest(string Action, bool IsSns, Parameters Input)
{
    private const string TargetPrefix = "AmazonSQS.";

    /// <summary>The common parameters of the query protocol. Signature V2 does not authenticate a request.</summary>
    private static readonly string[] SignatureV2Fields =
        ["AWSAccessKeyId", "Signature", "SignatureMethod", "SignatureVersion", "SecurityToken", "Timestamp", "Expires"];

    public bool IsKinesis { get; init; }

    /// <summary>Whether <see cref="Input"/> was converted from CBOR.</summary>
    public bool IsCbor { get; init; }

    public static bool IsJson(HttpRequest http) => http.Headers.ContainsKey("X-Amz-Target");

    public static AwsRequest Decode(HttpRequest http, ReadOnlySpan<byte> body, Func<string, bool> isSnsAction)
    {
        if (IsJson(http))
        {
            var target = http.Headers["X-Amz-Target"].ToString();
            var name = target.StartsWith(TargetPrefix, StringComparison.Ordinal) ? target[TargetPrefix.Length..] : throw UnknownAction(target);
            return new(name, false, new(name, JsonText.Parse(body.IsEmpty ? "{}"u8 : body, Parameters.TokensMax)
                ?? throw new AwsException("SerializationException", $"The body must be valid JSON of at most {Parameters.TokensMax} tokens.")));
        }

        Dictionary<string, string> fields = [];
        QueryForm.Decode(Encoding.UTF8.GetBytes(http.QueryString.Value?.TrimStart('?') ?? ""), fields);
        QueryForm.Decode(body, fields);
        fields.Remove("Version", out var version);
        Array.ForEach(SignatureV2Fields, name => fields.Remove(name));
        return fields.Remove("Action", out var action)
            ? new(action, version == "2010-03-31" || isSnsAction(action), new(action, QueryForm.ToJson(fields.Where(static field => !field.Key.StartsWith("X-Amz-", StringComparison.Ordinal)))))
            : throw new AwsException("MissingAction", "The request must contain the parameter Action.");
    }

    public static AwsException UnknownAction(string action) => new("InvalidAction", $"The action {action} is not valid for this endpoint.");
}
