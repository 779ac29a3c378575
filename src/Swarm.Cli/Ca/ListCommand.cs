using System.CommandLine;
using Swarm.Agent.Security.Administration;
using Swarm.Cli.Output;
using Swarm.Sdk;

namespace Swarm.Cli.Ca;

/// <summary><c>swarm ca list</c>: lists issued certificates, tokens and revocations.</summary>
internal static class ListCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(IssuerSelector Issuer);

    internal static Command Create(CommandBinder binder)
    {
        Option<string?> folder = CaOptions.Folder();
        Option<string?> by = CaOptions.By();
        return binder.Bind(
            new Command(
                "list",
                "List the certificates, tokens and revocations of the CA or of an issuing agent")
            {
                folder,
                by,
            },
            parsed => new Options(new IssuerSelector(
                parsed.GetValue(folder), parsed.GetValue(by), OnlyAuthority: parsed.GetValue(by) is null)),
            RunAsync);
    }

    internal static Task<int> RunAsync(Options options, CommandContext context, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        (EnrolmentAdmin issuer, _) = new CaFolders(context).Find(options.Issuer);
        AuthorityReport report = issuer.Report;
        context.Output.Write(new Report()
            .Field("title", "swarm", report.Title)
            .Field("swarm", "swarm id", report.Swarm)
            .Field("folder", report.IsAuthority ? "CA folder" : "issuer grant", report.Folder)
            .Field("fingerprint", "fingerprint", report.Fingerprint)
            .Field("notAfterMicros", "valid until", Cell.Of(report.NotAfter))
            .Field("rotating", "rotating key", Cell.Of(report.IsRotating))
            .Field("trustVersion", "trust list", Cell.Of(report.TrustVersion))
            .Table("certificates", "certificates", Certificates(issuer.Certificates))
            .Table("tokens", "tokens", Tokens(issuer.Tokens))
            .WithQuiet(issuer.Certificates.Select(one => one.Name).Distinct()));
        return Task.FromResult(ExitCode.Done);
    }

    private static Grid Certificates(IReadOnlyList<CertificateReport> certificates) => Grid.Of(
        certificates,
        new Column<CertificateReport>("name", "name", c => Cell.Of(c.Name)),
        new("kind", "kind", c => CaOptions.Of(c.Kind)),
        new("serial", "serial", c => Cell.Of(c.Serial), Rank: Rank.Whole),
        new("issuedAtMicros", "issued", c => Cell.Of(c.IssuedAt), Rank: Rank.Low),
        new("notAfterMicros", "valid until", c => Cell.Of(c.NotAfter)),
        new("revoked", "revoked", c => c.Revoked.Length == 0
            ? new Cell("", "-", Tone.Faint) : Cell.Of(c.Revoked, Tone.Bad), Rank: Rank.High));

    private static Grid Tokens(IReadOnlyList<TokenReport> tokens) => Grid.Of(
        tokens,
        new Column<TokenReport>("id", "token", t => Cell.Of(t.Id), Rank: Rank.Whole),
        new("kind", "kind", t => CaOptions.Of(t.Kind)),
        new("name", "name", t => Cell.Of(t.Name.Length == 0 ? "(any)" : t.Name)),
        new("untilMicros", "valid until", t => Cell.Of(t.Until)),
        new("usedFor", "used for", t => Cell.Of(t.UsedFor)));
}
