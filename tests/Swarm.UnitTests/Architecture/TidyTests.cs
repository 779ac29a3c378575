using Swarm.UnitTests.Architecture.Rules;
using Xunit;

namespace Swarm.UnitTests.Architecture;

/// <summary>The architecture rules, checked against the whole repository. CONTRIBUTING.md explains them.</summary>
public sealed class TidyTests
{
    private static readonly Dictionary<string, TidyRule> s_rules =
        new[] { TaskRules.All, BoundaryRules.All, FolderRules.All, HygieneRules.All, PageRules.All, LogRules.All }
        .SelectMany(rules => rules).ToDictionary(rule => rule.Name);

    public static TheoryData<string> Rules => [.. s_rules.Keys];

    [Theory]
    [MemberData(nameof(Rules))]
    public void The_repository_obeys(string rule)
    {
        string[] findings = [.. s_rules[rule].Find(SourceTree.Repository)];

        Assert.True(findings.Length == 0, $"{rule}\n{string.Join('\n', findings)}");
    }

    [Theory]
    [MemberData(nameof(Rules))]
    public void A_rule_bites_where_it_should_and_nowhere_else(string rule)
    {
        Assert.NotEmpty(s_rules[rule].Bad);
        Assert.All(s_rules[rule].Bad, sample => Assert.NotEmpty(s_rules[rule].Find(sample)));
        Assert.All(s_rules[rule].Good, sample => Assert.Empty(s_rules[rule].Find(sample)));
    }
}
