using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using ClusterLog.Client;
using ClusterLog.Gateways.Queues;
using ClusterLog.Gateways.Tests.Web.Clusters;
using ClusterLog.Protocol.Text;
using ClusterLog.Web.Api;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace ClusterLog.Gateways.Tests.Web.Api;

/// <summary>Sends a bad value in each field and parameter of each route in the route table.</summary>
public sealed class InputErrorTests(SecureCluster secure)
{
    private const string DotNetWords =
        @"System\.|ClusterLog\.|Nullable|Int(32|64)|[a-z](Body|Json|Options)\b|NewRecord|ScalarText|Parameter '"
        + @"|LineNumber|Actual value|\('|openapi/v1.json describes";

    private static readonly string Huge = "\e\n" + new string('h', 3000);

    private JsonSerializerOptions Json =>
        secure.Cluster.Services.GetRequiredService<IOptions<JsonOptions>>().Value.SerializerOptions;

    [Fact]
    public async Task EveryInput_OfTheWrongType_IsNamedWithWhatItTakes()
    {
        var requests = Requests(
            type => type == typeof(JsonElement) || type == typeof(JsonNode) ? [] : ["[[]]"],
            type => type == typeof(string) ? [] : ["many"]).ToList();
        Assert.Contains(requests, static one => one.Input == "records[0].headers[0].name");
        Assert.Contains(requests, static one => one.Input == "'offset'");

        foreach (var (input, request, body) in requests)
        {
            var detail = (await secure.Admin.SendAsync(request, body)).IsProblem(400, "InvalidArgument")["detail"];

            // An array field takes the outer array, and rejects the inner one.
            Assert.Contains($"{input} must be ", detail.Replace($"{input}[0] ", $"{input} "));
            Assert.DoesNotMatch(DotNetWords, detail);
        }
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task EveryInput_ExtremeOrHuge_GetsAShortPlainError()
    {
        await using var cluster = await WebCluster.StartAsync(1, static _ => { });
        var caller = cluster.Connect();
        await caller.OkAsync("POST topics", "{'name':'x'}");
        await caller.OkAsync("POST subscriptions", "{'name':'x','topic':'x'}");
        var requests = Requests(
            type => type == typeof(string) || type == typeof(ScalarText) ? [JsonSerializer.Serialize(Huge), "''"]
                : type == typeof(bool) || !type.IsPrimitive ? []
                : ["-2", "200", $"{int.MaxValue}", $"{long.MaxValue}"],
            type => type == typeof(string) ? [Uri.EscapeDataString(Huge)] : ["-2", $"{int.MaxValue}"]);
        ConcurrentBag<string> failures = [];

        await Parallel.ForEachAsync(requests, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (one, _) =>
        {
            var reply = await caller.SendAsync(one.Request, one.Body);
            var detail = reply.Status >= 400 ? reply["detail"] : "";
            var failure = Record.Exception(() =>
            {
                Assert.NotEqual(500, reply.Status);
                Assert.InRange(detail.Length, 0, PrintableText.ErrorLengthMax);
                Assert.DoesNotMatch(@"\p{Cc}|" + DotNetWords, detail);
            });
            if (failure is not null)
            {
                failures.Add($"{one.Input} in {PrintableText.Shorten(one.Request, 80)}: {reply.Status} {detail}");
            }
        });

        Assert.True(failures.IsEmpty, string.Join('\n', failures));
        (await caller.SendAsync("POST topics/x/records", "{'records':[{'value':1,'priority':40}]}"))
            .Has("detail", "priority must be less than or equal to 31; found 40.");
    }

    /// <summary>Requests that are well-formed, except for one input.</summary>
    private IEnumerable<(string Input, string Request, string? Body)> Requests(
        Func<Type, string[]> fieldValues, Func<Type, string[]> parameterValues)
    {
        var routes = secure.Cluster.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
            .Where(static one => $"{one.RoutePattern.RawText}".StartsWith(ApiSetup.Root, StringComparison.Ordinal));
        foreach (var route in routes)
        {
            var method = route.Metadata.GetRequiredMetadata<IHttpMethodMetadata>().HttpMethods[0];
            var type = route.Metadata.GetMetadata<IAcceptsMetadata>()?.RequestType;
            var parameters = route.Metadata.OfType<IParameterBindingMetadata>().Where(one => one.HasTryParse).ToList();
            foreach (var (path, body) in type is null ? [] : Mutate(type, "", fieldValues))
            {
                yield return (path.Length == 0 ? "The body" : path.TrimStart('.'), Target("", ""), body);
            }

            foreach (var parameter in parameters)
            {
                foreach (var value in parameterValues(ContractOf(parameter.ParameterInfo.ParameterType).Type))
                {
                    var body = type is null ? null : Sample(type);
                    yield return ($"'{parameter.Name}'", Target(parameter.Name, value), body);
                }
            }

            string Target(string name, string value)
            {
                var pattern = route.RoutePattern.RawText!;
                var query = name.Length == 0 || pattern.Contains($"{{{name}}}") ? "" : $"?{name}={value}";
                return parameters.Aggregate($"{method} {pattern}{query}", (text, one) => text.Replace(
                    $"{{{one.Name}}}",
                    one.Name == name ? value : one.ParameterInfo.ParameterType == typeof(string) ? "x" : "0"));
            }
        }
    }

    private IEnumerable<(string Path, string Json)> Mutate(Type type, string path, Func<Type, string[]> values)
    {
        var contract = ContractOf(type);
        var nested = contract.Kind switch
        {
            JsonTypeInfoKind.Enumerable => Mutate(contract.ElementType!, $"{path}[0]", values)
                .Select(static one => (one.Path, $"[{one.Json}]")),
            JsonTypeInfoKind.Dictionary => Mutate(contract.ElementType!, $"{path}.k", values)
                .Select(static one => (one.Path, $"{{'k':{one.Json}}}")),
            _ => contract.Properties.Where(static field => field.Set is not null).SelectMany(field =>
                Mutate(field.PropertyType, $"{path}.{field.Name}", values)
                    .Select(one => (one.Path, SampleObject(contract, field, one.Json)))),
        };
        return values(contract.Type).Select(value => (path, value)).Concat(nested);
    }

    private string Sample(Type type) => ContractOf(type) switch
    {
        { Kind: JsonTypeInfoKind.Object or JsonTypeInfoKind.Dictionary } contract => SampleObject(contract, null, ""),
        { Kind: JsonTypeInfoKind.Enumerable } contract => $"[{Sample(contract.ElementType!)}]",
        _ when type.IsEnum => $"'{Enum.GetNames(type)[^1]}'",
        _ => type == typeof(string) ? "'x'" : type == typeof(bool) ? "true" : "1",
    };

    private string SampleObject(JsonTypeInfo contract, JsonPropertyInfo? changed, string value)
    {
        var receipt = Receipt.Of("x", new(new ConsumedRecord(new("x", 0), default, default, null, null, []), 1, 0, 0));
        var fields = contract.Properties
            .Where(field => field == changed || field.IsRequired || field.Name == "value")
            .Select(field => $"'{field.Name}':" + (field == changed ? value
                : field.Name == "receipts" ? $"['{receipt}']"
                : Sample(field.PropertyType)));
        return $"{{{string.Join(',', fields)}}}";
    }

    private JsonTypeInfo ContractOf(Type type) => Json.GetTypeInfo(Nullable.GetUnderlyingType(type) ?? type);
}
