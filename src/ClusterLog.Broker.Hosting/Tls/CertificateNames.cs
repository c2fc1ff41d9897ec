using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Protocol.Transports;

namespace ClusterLog.Broker.Hosting.Tls;

/// <summary>Reads the names in a certificate that can identify a user.</summary>
internal static class CertificateNames
{
    private const string CommonNameOid = "2.5.4.3";

    /// <summary>The attribute types that RFC 2253 writes by name.</summary>
    private static readonly Dictionary<string, string> Keywords = new()
    {
        [CommonNameOid] = "CN",
        ["2.5.4.6"] = "C",
        ["2.5.4.7"] = "L",
        ["2.5.4.8"] = "ST",
        ["2.5.4.9"] = "STREET",
        ["2.5.4.10"] = "O",
        ["2.5.4.11"] = "OU",
        ["0.9.2342.19200300.100.1.1"] = "UID",
        ["0.9.2342.19200300.100.1.25"] = "DC",
    };

    /// <summary>The values of the field, in the certificate's order.</summary>
    /// <exception cref="AsnContentException">The field is malformed.</exception>
    public static List<string> Read(X509Certificate2 certificate, CertificateField field) => field switch
    {
        CertificateField.CommonName => CommonNames(certificate.SubjectName) is [{ } name] ? [name] : [],
        CertificateField.Subject => [Format(certificate.SubjectName)],
        CertificateField.Email => CertificateChecks.ReadAlternativeNames(certificate, CertificateChecks.EmailTag),
        CertificateField.Dns => CertificateChecks.ReadAlternativeNames(certificate, CertificateChecks.DnsTag),
        _ => CertificateChecks.ReadAlternativeNames(certificate, CertificateChecks.UriTag),
    };

    private static string?[] CommonNames(X500DistinguishedName subject) =>
    [
        .. subject.EnumerateRelativeDistinguishedNames()
            .Where(static part => !part.HasMultipleElements && part.GetSingleElementType().Value == CommonNameOid)
            .Select(static part => part.GetSingleElementValue()),
    ];

    // X500DistinguishedName.Name quotes instead of escaping, and has other keywords, so Kafka's rules would not match.
    private static string Format(X500DistinguishedName subject) =>
        string.Join(',', subject.EnumerateRelativeDistinguishedNames().Select(static part =>
        {
            List<string> attributes = [];
            var set = new AsnReader(part.RawData, AsnEncodingRules.DER).ReadSetOf(skipSortOrderValidation: true);
            while (set.HasData)
            {
                attributes.Add(FormatAttribute(set.ReadSequence()));
            }

            return string.Join('+', attributes);
        }));

    private static string FormatAttribute(AsnReader attribute)
    {
        var oid = attribute.ReadObjectIdentifier();
        var type = (UniversalTagNumber)attribute.PeekTag().TagValue;
        var isText = type is UniversalTagNumber.UTF8String or UniversalTagNumber.PrintableString
            or UniversalTagNumber.IA5String or UniversalTagNumber.BMPString or UniversalTagNumber.T61String;
        return Keywords.TryGetValue(oid, out var keyword) && isText
            ? $"{keyword}={Escape(attribute.ReadCharacterString(type))}"
            : $"{keyword ?? oid}=#{Convert.ToHexStringLower(attribute.ReadEncodedValue().Span)}";
    }

    // With '=' escaped too, a value cannot look like a further attribute to a pattern.
    private static string Escape(string value)
    {
        var text = new StringBuilder();
        for (var i = 0; i < value.Length; i++)
        {
            var isSpecial = value[i] is ',' or '=' or '+' or '<' or '>' or '#' or ';' or '"' or '\\'
                || (value[i] == ' ' && (i == 0 || i == value.Length - 1));
            text.Append(isSpecial ? "\\" : string.Empty).Append(value[i]);
        }

        return text.ToString();
    }
}
