using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Arrays that hold a fixed run of fields and may hold more than this build knows.</summary>
internal static class WireArray
{
    /// <summary>
    /// Reads the header of an array that has at least so many fields; fewer are malformed. Returns how many it has
    /// beyond them.
    /// </summary>
    public static int ReadHeader(ref WireReader reader, int fieldCount)
    {
        var count = reader.ReadArrayHeader();
        Require(ref reader, count, fieldCount);
        return reader.Ok ? count - fieldCount : 0;
    }

    /// <summary>Fails the reader if an array of <paramref name="count"/> values lacks a required field.</summary>
    public static void Require(ref WireReader reader, int count, int fieldCount)
    {
        if (count < fieldCount)
        {
            FailTooFew(ref reader, count, fieldCount);
        }
    }

    /// <summary>Fails the reader if there are fields that this version does not know.</summary>
    public static void RejectFields(ref WireReader reader, int count)
    {
        if (count > 0)
        {
            reader.Fail("no further fields", $"{count}");
        }
    }

    /// <summary>Reads an array of at least <paramref name="fieldCount"/> fields, and skips the rest.</summary>
    public static T Read<T>(ref WireReader reader, int fieldCount, WireList.ReadEntry<T> read)
    {
        var extra = ReadHeader(ref reader, fieldCount);
        var value = read(ref reader);
        SkipFields(ref reader, extra);
        return value;
    }

    /// <summary>Passes over fields that a later version appended.</summary>
    public static void SkipFields(ref WireReader reader, int count)
    {
        for (var i = 0; i < count && reader.Ok; i++)
        {
            reader.Skip();
        }
    }

    /// <summary>Reads an array of these fields.</summary>
    public static T Read<T>(ref WireReader reader)
        where T : IWireFields<T>
    {
        var extra = ReadHeader(ref reader, T.FieldCount);
        var fields = T.ReadAppended(T.Read(ref reader), ref reader, ref extra);
        SkipFields(ref reader, extra);
        return fields;
    }

    /// <summary>Reads the fields of a body to the end of its frame, which must end with them.</summary>
    public static bool TryReadBody<T>(ref WireReader reader, int bodyFields, out T body)
        where T : IWireFields<T>
    {
        body = default!;
        if (!HasBody(ref reader, bodyFields, T.FieldCount))
        {
            return false;
        }

        var extra = bodyFields - T.FieldCount;
        body = T.ReadAppended(T.Read(ref reader), ref reader, ref extra);
        return TryEndBody(ref reader, extra);
    }

    /// <summary>Whether a body has at least so many fields; one with fewer is malformed.</summary>
    public static bool HasBody(ref WireReader reader, int bodyFields, int fieldCount)
    {
        if (bodyFields < fieldCount)
        {
            reader.Fail($"a body of at least {fieldCount} fields", $"one of {bodyFields}");
        }

        return bodyFields >= fieldCount;
    }

    /// <summary>Passes over the last fields of a body, with which its frame must end. False if anything was malformed.</summary>
    public static bool TryEndBody(ref WireReader reader, int extra)
    {
        SkipFields(ref reader, extra);
        if (reader.Ok && !reader.End)
        {
            reader.Fail("the end of the frame", $"{reader.Remaining} more bytes");
        }

        return reader.Ok;
    }

    // Separate, so that Require is small enough to be inlined.
    private static void FailTooFew(ref WireReader reader, int count, int fieldCount) =>
        reader.Fail($"an array of at least {fieldCount} fields", $"one of {count}");
}
