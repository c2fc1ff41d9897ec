using System.Text;
using System.Text.Json;
using ClusterLog.Gateways.Routes;
using ClusterLog.Protocol.Text;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Net.Http.Headers;

namespace ClusterLog.Amqp.Management.Migration;

/// <summary>Finds the JSON of a definitions file in a request.</summary>
internal static class DefinitionsText
{
    public const int BytesMax = IManagementApi.DefinitionsBytesMax;

    /// <summary>About 70,000 definitions, which is more than the catalog holds.</summary>
    private const int TokensMax = 1_200_000;

    /// <summary>Arguments then stay within AMQP's nesting limit.</summary>
    private const int DepthMax = 32;

    /// <summary>The part named <c>file</c> of a multipart upload, or else the body.</summary>
    public static async Task<byte[]> ExtractAsync(byte[] body, string? contentType)
    {
        if (!MediaTypeHeaderValue.TryParse(contentType, out var type)
            || !type.MediaType.Equals("multipart/form-data", StringComparison.OrdinalIgnoreCase))
        {
            return body;
        }

        try
        {
            var reader = new MultipartReader(type.Boundary.ToString(), new MemoryStream(body));
            while (await reader.ReadNextSectionAsync() is { } section)
            {
                if (section.GetContentDispositionHeader()?.Name.Value == "file")
                {
                    using var file = new MemoryStream();
                    await section.Body.CopyToAsync(file);
                    return file.ToArray();
                }
            }
        }
        catch (Exception error) when (error is IOException or InvalidDataException)
        {
            throw ManagementException.BadRequest("the multipart upload is malformed");
        }

        throw ManagementException.BadRequest("the upload has no part named 'file'");
    }

    /// <summary>Reads UTF-8, and UTF-16 with a byte order mark, which Windows PowerShell writes.</summary>
    public static JsonElement Parse(byte[] file)
    {
        var json = file switch
        {
            [0xEF, 0xBB, 0xBF, ..] => file[3..],
            [0xFF, 0xFE, ..] => Encoding.Convert(Encoding.Unicode, Encoding.UTF8, file[2..]),
            [0xFE, 0xFF, ..] => Encoding.Convert(Encoding.BigEndianUnicode, Encoding.UTF8, file[2..]),
            _ => file,
        };
        RequireSyntax(json);
        return JsonText.Parse(json, TokensMax) is { ValueKind: JsonValueKind.Object } root
            ? root
            : throw ManagementException.BadRequest(
                $"the file must be one JSON object in valid UTF-8, with at most {TokensMax} tokens");
    }

    private static void RequireSyntax(byte[] json)
    {
        try
        {
            for (var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = DepthMax }); reader.Read();)
            {
                reader.Skip();
            }
        }
        catch (JsonException error)
        {
            throw ManagementException.BadRequest(
                $"the file is not valid JSON at line {error.LineNumber + 1}, byte {error.BytePositionInLine + 1}");
        }
    }
}
