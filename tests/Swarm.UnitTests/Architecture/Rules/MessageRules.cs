using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Swarm.UnitTests.Architecture.Rules;

/// <summary>The rule that code decides by <c>StatusFacts</c>, and not by the words of a message.</summary>
internal static partial class MessageRules
{
    private static readonly string[] s_projects = ["Core", "Model", "Analysis", "Dashboard", "Sdk", "Cli", "Agent"];

    private static readonly string[] s_exempt =
    [
        // The adapter for older releases, and the layout of a message for display.
        "Model/OlderTexts", "Model/MessageLayout", "Core/Primitives/FailureMessage",

        // The errors of libraries, and the output of other programs, which have no typed form.
        "Agent/Rpc/ServerErrorInterceptor", "Agent/Workers/Allocations/GroupRemedies", "Cli/Configuration/YamlSettings",
        "Cli/DeniedAccess",

        // These only choose how to print an error that is not about an attempt.
        "Agent/Security/Trust/CertificateMonitor", "Cli/Local/LocalLease", "Cli/Local/ServeCommand",
        "Sdk/Authoring/ActivityFreezer", "Sdk/Authoring/CampaignFreezer", "Sdk/Views/HealthReport",
    ];

    public static IReadOnlyList<ArchitectureRule> All { get; } =
    [
        new("No code searches a message, a note or a reason for words", tree => tree.Sources
            .Where(file => s_projects.Any(project => file.IsUnder($"src/Swarm.{project}"))
                && !s_exempt.Any(name => file.Path.StartsWith($"src/Swarm.{name}", StringComparison.Ordinal)))
            .SelectMany(file => file.Syntax.DescendantNodes().Where(IsSearch)
                .Select(node => file.At(node.SpanStart, "it searches a text; decide by its StatusFacts"))))
        {
            Bad = ArchitectureRule.Samples(
                "src/Swarm.Core/A.cs",
                "bool a = failed.Message.StartsWith(\"exit code 127\");",
                "bool a = last?.Message.Contains(Phrase) == true;",
                "var a = campaign.NoteOf(i).Text.Split(\"; \");",
                "var a = note.Text.AsSpan().IndexOf(\"worker\");",
                "bool a = reason == $\"{site} was unlinked\";",
                "bool a = wait.Reason is \"full\";",
                "var a = Holder().Match(attempt.Message);",
                "var a = Regex.IsMatch(warning, \"left\");"),
            Good = ArchitectureRule.Samples(
                "src/Swarm.Core/A.cs",
                "bool a = failed.Facts.ExitCode == 127 && failed.Message.Length > 0 && note != \"\";",
                "var a = change.Message.Split('\\n');",
                "bool a = name.StartsWith(\"site:\") && one.Message == other.Message;"),
        },
    ];

    private static bool IsSearch(SyntaxNode node) => node switch
    {
        InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax call, ArgumentList.Arguments: var given }
            => Matching().IsMatch(call.Name.Identifier.Text)
                ? given.Any(argument => IsText(argument.Expression))
                : Searching().IsMatch(call.Name.Identifier.Text) && IsText(call.Expression)
                    && given is not [{ Expression: LiteralExpressionSyntax { Token.Value: '\n' } }, ..],
        BinaryExpressionSyntax both when both.Kind() is SyntaxKind.EqualsExpression or SyntaxKind.NotEqualsExpression =>
            (IsText(both.Left) && IsWords(both.Right)) || (IsText(both.Right) && IsWords(both.Left)),
        IsPatternExpressionSyntax test => IsText(test.Expression)
            && test.Pattern.DescendantNodesAndSelf().OfType<ExpressionSyntax>().Any(IsWords),
        _ => false,
    };

    private static bool IsWords(ExpressionSyntax one) =>
        one is InterpolatedStringExpressionSyntax or LiteralExpressionSyntax { Token.Value: string { Length: > 0 } };

    private static bool IsText(ExpressionSyntax one) => TextName().IsMatch(one.ToString());

    [GeneratedRegex("^(IsMatch|Match|Matches|EnumerateMatches)$")]
    private static partial Regex Matching();

    [GeneratedRegex(@"^(StartsWith|EndsWith|Contains|(Last)?IndexOf)(Any)?$|^(Split|Replace)$")]
    private static partial Regex Searching();

    [GeneratedRegex(
        @"(message|note|noteof\(.*\)|reason|warning|evidence|rootcause|remedy|problem|why|what)"
        + @"!?(\.Text)?(\.AsSpan\(\))?$",
        RegexOptions.IgnoreCase)]
    private static partial Regex TextName();
}
