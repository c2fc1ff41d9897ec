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

    /// <summary>Reads the fields of a body to the end of its frame, which must end with them.</summary>
    public static bool TryReadBody<T>(ref WireReader reader, int bodyFields, out T body)
        where T : IWireFields<T>
    {
        if (bodyFields < T.RequiredFieldCount)
        {
            reader.Fail($"a body of at least {T.RequiredFieldCount} fields", $"one of {bodyFields}");
            body = default!;
            return false;
        }

        body = T.ReadFields(ref reader, bodyFields);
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
