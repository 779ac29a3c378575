using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Swarm.UnitTests.Architecture.Rules;

/// <summary>
/// Rules that confine APIs to folders. <see cref="ReferenceTests"/> checks the references between projects.
/// </summary>
internal static class BoundaryRules
{
    private static readonly string[] s_catchAll =
    [
        "src/Swarm.Agent/Platform/TaskSet.cs", "src/Swarm.Lab/Nodes/GuardedPolicy.cs",
        "src/Swarm.Sdk/Functions/Hosting/CallRun.cs", "src/Swarm.Plugins/Function/StartupHook.cs",
        Loop, "src/Swarm.Agent/Execution/", "src/Swarm.Agent/Rpc/ServerErrorInterceptor.cs", "src/Swarm.Cli/Program.cs",
    ];

    private const string QueuePage = "src/QUEUES.md";
    private const string Loop = "src/Swarm.Agent/Loop/AgentLoop.cs";

    private const string Queue =
        @"\bChannel\.Create\w+|\bnew\s+(BlockingCollection|ConcurrentQueue|ConcurrentBag|BufferBlock|Pipe)\b";

    public static IReadOnlyList<ArchitectureRule> All { get; } =
    [
        Only("NATS.Client.Core", @"\bNATS\.Client\b", "NATS client types",
            "src/Swarm.Agent/EventLog/", "src/Swarm.Agent/Replication/"),
        Only("Swarm.Protocol", @"(?<!namespace\s+)\bSwarm\.Protocol\b", "protocol types",
            "src/Swarm.Protocol/", "src/Swarm.Agent/Wire/", "src/Swarm.Agent/Peers/", "src/Swarm.Agent/Control/",
            "src/Swarm.Agent/Rpc/", "src/Swarm.Agent/Replication/", "src/Swarm.Analysis/Client/",
            "src/Swarm.Agent/Snapshots/", "src/Swarm.Agent/Sites/", "src/Swarm.Sdk/SwarmClient.cs",
            "src/Swarm.Agent/Workers/", "src/Swarm.Sdk/Wire/",
            "src/Swarm.Cli/Ca/", "src/Swarm.Cli/Debugging/", "src/Swarm.Cli/Policy/", "src/Swarm.Cli/Pool/",
            "src/Swarm.Cli/Setup/", "src/Swarm.Cli/Worker/", "src/Swarm.Cli/Agent/RetireCommand.cs",
            "src/Swarm.Cli/Campaign/FilteredDeletion.cs", "src/Swarm.Cli/Campaign/PinCommand.cs",
            "src/Swarm.Cli/Campaign/RetentionCommand.cs", "src/Swarm.Cli/Data/CopiesCommand.cs"),
        Only("ECDsa", @"\b(ECDsa|ECDiffieHellman|RSA|DSA|Aes\w*|RandomNumberGenerator|CertificateRequest)\b",
            "keys and signatures", "src/Swarm.Agent/Platform/RandomBytes", "src/Swarm.Agent/Security/",
            "src/Swarm.Dashboard/Server/AccessGuard", "src/Swarm.Sdk/Wire/",
            "src/Swarm.Simulator/World/EcdsaSimSigner"),
        Only("OpenAI", @"\b(OpenAI\w*|Microsoft\.Extensions\.AI|System\.ClientModel)\b", "language model clients",
            "src/Swarm.Agent/Advising/ChatModel"),
        Only("X509Certificate2", @"\bX509\w+", "certificates",
            "src/Swarm.Agent/Security/", "src/Swarm.Sdk/Wire/"),
        Only("SHA256", @"\b(SHA\d\w*|HMAC\w*|MD5|IncrementalHash)\b", "hashing",
            "src/Swarm.Model/Digest", "src/Swarm.Agent/EventLog/", "src/Swarm.Agent/Security/",
            "src/Swarm.Sdk/Wire/"),
        new("Only the agent loop, callers of users' code, the gRPC server and the entry point catch every exception",
            tree => tree.Sources
            .Where(file => !s_catchAll.Any(place => file.Path.StartsWith(place, StringComparison.Ordinal)))
            .SelectMany(CatchAlls))
        {
            Bad = ArchitectureRule.Samples(
                "src/A.cs",
                "try { } catch { }",
                "try { } catch (Exception e)\n{ }",
                "try { } catch (System.Exception) { if (a) { throw; } }"),
            Good =
            [
                .. ArchitectureRule.Samples(
                    "src/A.cs",
                    "try { } catch (Exception e) when (e is B) { }",
                    "try { } catch (IOException) { }",
                    "try { } catch { F(); throw; }"),
                SourceTree.Of((Loop, "try { } catch (Exception e) { }")),
            ],
        },
        new("Every queue has a bound and a row in src/QUEUES.md", Queues)
        {
            Bad =
            [
                SourceTree.Of(Page("a", "1"), ("src/Swarm.Agent/B.cs", "Channel.CreateBounded<int>(1)")),
                SourceTree.Of(Page("Agent/B.cs", "1"), ("src/Swarm.Agent/B.cs", "Channel.CreateUnbounded<int>()")),
                SourceTree.Of(Page("Agent/B.cs", " "), ("src/Swarm.Agent/B.cs", "new BlockingCollection<int>(1)")),
                SourceTree.Of(("src/Swarm.Agent/B.cs", "new ConcurrentQueue<int>()")),
                SourceTree.Of(Page("Agent/C.cs", "1"), (Loop, ""), ("src/Swarm.Cli/Program.cs", "run();")),
            ],
            Good = [SourceTree.Of(Page("Agent/B.cs", "1"), ("src/Swarm.Agent/B.cs", "Channel.CreateBounded<int>(1)"))],
        },
    ];

    /// <summary>A rule that a pattern appears only in the given folders or files.</summary>
    private static ArchitectureRule Only(string sample, string pattern, string what, params string[] places) =>
        new($"Only {string.Join(", ", places)} may use {what}", tree => ArchitectureRule.Matches(
            tree.Sources.Where(file => !places.Any(place => file.Path.StartsWith(place, StringComparison.Ordinal))),
            pattern,
            $"{what} belong to {string.Join(", ", places)}"))
        {
            Bad = ArchitectureRule.Samples("src/Swarm.Agent/A.cs", $"using {sample};", $"var a = {sample}.Create();"),
            Good =
            [
                SourceTree.Of((places[0] + "A.cs", $"using {sample};")),
                SourceTree.Of(("src/A.cs", $"// {sample}\nvar a = \"{sample}\";")),
            ],
        };

    /// <summary>Finds catch-all handlers, except those that rethrow.</summary>
    private static IEnumerable<string> CatchAlls(SourceFile file) =>
        file.Syntax.DescendantNodes().OfType<CatchClauseSyntax>()
            .Where(clause => clause.Filter is null
                && clause.Declaration?.Type.ToString() is null or "Exception" or "System.Exception"
                && clause.Block.Statements.LastOrDefault() is not ThrowStatementSyntax { Expression: null })
            .Select(clause => file.At(clause.SpanStart, "catch a specific exception, or filter with when"));

    private static IEnumerable<string> Queues(SourceTree tree)
    {
        MarkdownRow[] rows = [.. MarkdownTable.In(tree.Find(QueuePage)?.Text ?? "", "File", "Bound")];
        foreach (SourceFile file in tree.Sources)
        {
            string place = $"`{file.Path.Replace("src/Swarm.", "", StringComparison.Ordinal)}`";
            bool isListed = rows.Any(row => row["File"].Contains(place) && row["Bound"].Any(char.IsLetterOrDigit));
            foreach (Match match in Regex.Matches(file.Code, Queue))
            {
                if (match.Value.Contains("Unbounded") || !isListed)
                {
                    string what = isListed ? "give it a bound" : $"{QueuePage} has no row with a bound for {place}";
                    yield return file.At(match.Index, what);
                }
            }
        }

        foreach (MarkdownRow row in rows.Where(_ => tree.IsComposed))
        {
            if (tree.Find($"src/Swarm.{row["File"].Trim('`')}") is null)
            {
                yield return $"{QueuePage}: {row["File"]} no longer exists";
            }
        }
    }

    private static (string Path, string Text) Page(string file, string bound) =>
        (QueuePage, $"| Queue | File | Bound |\n| --- | --- | --- |\n| q | `{file}` | {bound} |\n");
}
