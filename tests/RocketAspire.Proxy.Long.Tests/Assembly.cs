global using static RocketAspire.TestSupport.TestToken;
