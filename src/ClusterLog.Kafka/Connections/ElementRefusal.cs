using System.Buffers;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Connections;

/// <summary>
/// Answers one request that has too many elements, straight from its bytes. INVALID_REQUEST goes to the outermost level
/// of the response that has an error code. The arrays down to that level repeat the keys of the request's items.
/// </summary>
internal sealed class ElementRefusal(KafkaApi api, short version)
{
    public const string Reason = "The request has too many array elements. Split it into smaller requests.";

    /// <summary>Items beyond this are left out, because an item's error can be 30 times as large as the item.</summary>
    private const int BytesMax = 8 << 20;

    private readonly bool _isFlexible = version >= api.Versions.Flexible;

    /// <summary>The items of each unfinished array, whose count must be written before them.</summary>
    private readonly Dictionary<WireLayout, ArrayBufferWriter<byte>> _items = [];
    private bool _hasError;
    private bool _hasMessage;

    /// <summary>Returns the body of the response.</summary>
    /// <exception cref="InvalidDataException">It is malformed, or no response can report the error.</exception>
    public ReadOnlyMemory<byte> Answer(ReadOnlyMemory<byte> body)
    {
        var reader = Read(body);
        reader.SkipTags();
        var output = new ArrayBufferWriter<byte>();
        if (ExpectsResponse(reader))
        {
            WriteRecord(Write(output), new(api.Response, version), new(api.Request, version), reader.Rest);
        }

        if (!_hasError)
        {
            throw new InvalidDataException("it has too many array elements, and no response can report that");
        }

        return output.WrittenSpan.ToArray();
    }

    private bool ExpectsResponse(KafkaReader reader)
    {
        if (api.Request != typeof(ProduceRequest))
        {
            return true;
        }

        // The transactional id, and then acks.
        reader.SkipString();
        return reader.ReadInt16() != 0;
    }

    private void WriteRecord(KafkaWriter writer, WireLayout response, WireLayout request, ReadOnlyMemory<byte> input)
    {
        // Clients ignore most top-level errors of Metadata, and would conclude that the topics are gone.
        var isMetadata = response.Type == typeof(MetadataResponse);
        var listsItems = isMetadata || !Array.Exists(response.Fields, static one => one.Type == typeof(KafkaError));
        foreach (var field in response.Fields)
        {
            if (field.Type == typeof(KafkaError))
            {
                writer.Write((short)KafkaError.InvalidRequest);
                _hasError = true;
            }
            else if (field.Name == "Message" && !_hasMessage)
            {
                writer.WriteString(Reason);
                _hasMessage = true;
            }
            else if (listsItems && field.Element is not null && field.Name != nameof(MetadataResponse.Brokers))
            {
                WriteArray(writer, field.Element, request, input);
            }
            else if (FindKey(field, request, input) is { IsEmpty: false } key)
            {
                writer.WriteRaw(key.Span);
            }
            else if (field.Type == typeof(long))
            {
                // Offsets and timestamps are unknown, not 0.
                writer.Write(-1L);
            }
            else
            {
                field.WriteDefault(writer);
            }
        }

        writer.WriteNoTags();
    }

    private void WriteArray(KafkaWriter writer, WireLayout item, WireLayout request, ReadOnlyMemory<byte> input)
    {
        if (!_items.TryGetValue(item, out var items))
        {
            _items[item] = items = new();
        }

        writer.WriteCount(WriteItems(Write(items), item, request, input));
        writer.WriteRaw(items.WrittenSpan);
        items.ResetWrittenCount();
    }

    /// <summary>Writes an item for each element of the request's arrays, and returns their number.</summary>
    private int WriteItems(KafkaWriter writer, WireLayout item, WireLayout request, ReadOnlyMemory<byte> input)
    {
        var reader = Read(input);
        var count = 0;
        foreach (var field in request.Fields)
        {
            if (field.Element is not { } element)
            {
                field.Skip(ref reader);
                continue;
            }

            for (var left = reader.ReadCount(); left > 0; left--)
            {
                if (IsFull())
                {
                    return count;
                }

                if (element.Type == typeof(AlterReplicaLogDirsRequest.LogDir))
                {
                    // The only level of a request that its response does not have.
                    count += WriteItems(writer, item, element, element.Take(ref reader));
                }
                else
                {
                    WriteRecord(writer, item, element, element.Take(ref reader));
                    count++;
                }
            }
        }

        return count;
    }

    private bool IsFull()
    {
        var bytes = 0;
        foreach (var items in _items.Values)
        {
            bytes += items.WrittenCount;
        }

        return bytes >= BytesMax;
    }

    /// <summary>The request's encoding of a response field that identifies an item. Empty for other fields.</summary>
    private ReadOnlyMemory<byte> FindKey(WireLayout wanted, WireLayout request, ReadOnlyMemory<byte> input)
    {
        if (KeyOf(wanted) is not { } key)
        {
            return default;
        }

        // An element that is only a name or a number.
        if (request.Type == wanted.Type)
        {
            return input;
        }

        var reader = Read(input);
        foreach (var field in request.Fields)
        {
            var value = field.Take(ref reader);
            if (field.Type == wanted.Type && KeyOf(field) == key)
            {
                return value;
            }
        }

        return default;
    }

    private static string? KeyOf(WireLayout field) => field.Name switch
    {
        "Name" or "Id" or "Index" or "Type" or "Group" or "Key" or "ProducerId" or "Entity" => field.Name,
        "Partition" => "Index",
        "User" => "Name",
        _ => null,
    };

    private KafkaReader Read(ReadOnlyMemory<byte> input) =>
        new(input, version, _isFlexible) { ElementLimit = int.MaxValue };

    private KafkaWriter Write(ArrayBufferWriter<byte> output) => new(output, version, _isFlexible);
}
