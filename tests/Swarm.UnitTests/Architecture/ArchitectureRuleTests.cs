using Swarm.UnitTests.Architecture.Rules;
using Xunit;

namespace Swarm.UnitTests.Architecture;

/// <summary>The architecture rules, checked against the whole repository. CONTRIBUTING.md explains them.</summary>
public sealed class ArchitectureRuleTests
{
    private static readonly Dictionary<string, ArchitectureRule> s_rules =
        new[] { TaskRules.All, BoundaryRules.All, FolderRules.All, HygieneRules.All, DocumentationRules.All,
            LogRules.All, WiringRules.All, AttemptRules.All, MessageRules.All }
        .SelectMany(rules => rules).ToDictionary(rule => rule.Name);

    public static TheoryData<string> Rules => [.. s_rules.Keys];

    [Theory]
    [MemberData(nameof(Rules))]
    public void The_repository_follows_the_rule(string rule)
    {
        string[] findings = [.. s_rules[rule].Find(SourceTree.Repository)];

        Assert.True(findings.Length == 0, $"{rule}\n{string.Join('\n', findings)}");
    }

    [Theory]
    [MemberData(nameof(Rules))]
    public void A_rule_flags_its_bad_samples_and_accepts_its_good_ones(string rule)
    {
        Assert.NotEmpty(s_rules[rule].Bad);
        Assert.All(s_rules[rule].Bad, sample => Assert.NotEmpty(s_rules[rule].Find(sample)));
        Assert.All(s_rules[rule].Good, sample => Assert.Empty(s_rules[rule].Find(sample)));
    }
}
