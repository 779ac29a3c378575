using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>A web server with a private CA, which the agent trusts through <c>SSL_CERT_FILE</c>.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class HttpsTests(TestPrograms programs, ITestOutputHelper output)
    : IClassFixture<TestPrograms>, IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public void Dispose() => _listener.Dispose();

    [RequiresTool("nats-server")]
    public async Task An_agent_trusts_the_configured_CA_and_refuses_a_redirect_from_https_to_http()
    {
        using X509Certificate2 certificate = MakeCertificate();
        _listener.Start();
        string site = $"https://{_listener.LocalEndpoint}";
        Task serving = ServeAsync(certificate);
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        string trusted = swarm.Home.File("trusted.pem", certificate.ExportCertificatePem());
        await swarm.AddAsync("solo", new AgentLaunchOptions([], [new("SSL_CERT_FILE", trusted)], []));
        await swarm.WaitForCommonViewAsync("solo");

        string id = await swarm.DispatchAsync(
            "solo", "safe", "--bash", "use", "test $(cat x) = safe", "--reads", $"{site}/x");
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(id, "solo")).State);

        await swarm.DispatchAsync("solo", "led-away", "--bash", "use", "cat away", "--reads", $"{site}/away");
        await swarm.Founder.WaitForLogAsync("is redirected to http://127.0.0.1, which is less safe");

        _listener.Stop();
        await serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static X509Certificate2 MakeCertificate()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=a site's own", key, HashAlgorithmName.SHA256);
        SubjectAlternativeNameBuilder names = new();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        return request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
    }

    private async Task ServeAsync(X509Certificate2 certificate)
    {
        while (true)
        {
            using TcpClient client = await _listener.AcceptTcpClientAsync();
            await using SslStream stream = new(client.GetStream());
            await stream.AuthenticateAsServerAsync(certificate);
            using StreamReader reader = new(stream);
            string[] request = (await reader.ReadLineAsync())!.Split(' ');
            while (await reader.ReadLineAsync() is { Length: > 0 })
            {
                // Skip the headers.
            }

            string answer = request[1] == "/away" ? "302 Found\r\nLocation: http://127.0.0.1/x\r\nContent-Length: 0"
                : "200 OK\r\nContent-Length: 4";
            string content = request is ["GET", "/x", ..] ? "safe" : "";
            await stream.WriteAsync(
                Encoding.ASCII.GetBytes($"HTTP/1.1 {answer}\r\nConnection: close\r\n\r\n{content}"));
        }
    }
}
