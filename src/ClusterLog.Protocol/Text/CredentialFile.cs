namespace ClusterLog.Protocol.Text;

/// <summary>Writes keys, passwords and certificates.</summary>
internal static class CredentialFile
{
    /// <summary>Creates or replaces a file atomically. On Unix a secret has mode 0600 from the start.</summary>
    public static void Write(string path, ReadOnlySpan<byte> content, bool isSecret = true)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (isSecret && !OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        var temporary = path + ".tmp";
        File.Delete(temporary);
        using (var file = new FileStream(temporary, options))
        {
            file.Write(content);
#pragma warning disable RS0030 // Certificates, profiles and the secrets of dev; no production data depends on them.
            file.Flush(flushToDisk: true);
#pragma warning restore RS0030
        }

        File.Move(temporary, path, overwrite: true);
    }
}
